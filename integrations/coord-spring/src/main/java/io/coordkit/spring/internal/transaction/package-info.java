/**
 * Runs Coordkit's transactions with Spring's transaction managers, and keeps them apart from those of the caller. Not
 * for applications: these classes may change in any release.
 */
@NullMarked
package io.coordkit.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
