/** Distributed IDs for Hibernate entities. Begin with {@link io.coordkit.hibernate.GeneratedId}. */
@NullMarked
package io.coordkit.hibernate;

import org.jspecify.annotations.NullMarked;
