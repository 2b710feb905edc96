/** Keeps the entities in a caller's Hibernate session up to date at a lock, and while local work uses another session. */
@NullMarked
package io.coordkit.spring.internal.entities;

import org.jspecify.annotations.NullMarked;
