/**
 * Starts a program with its options. They come from its command line, its environment, a file or etcd. Works with every
 * picocli command.
 */
@NullMarked
package io.coordkit.samples.config;

import org.jspecify.annotations.NullMarked;
