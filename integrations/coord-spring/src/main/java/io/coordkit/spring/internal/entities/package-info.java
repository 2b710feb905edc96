/** Keeps the entities in a caller's Hibernate session up to date while own writes use another session. */
@NullMarked
package io.coordkit.spring.internal.entities;

import org.jspecify.annotations.NullMarked;
