/**
 * The recipes of {@code docs/guides/coming-from.md}, beside the real libraries. Each test has a control that omits a step
 * of the recipe. The control must find two holders, a second run or a duplicate ID.
 *
 * <ul>
 *   <li>Locks run beside Redisson, Spring's {@code RedisLockRegistry}, jetcd, Curator and ShedLock.
 *   <li>Random calls compare the answers of Redisson's locks with ours.
 *   <li>Snowflake IDs run beside Hutool and MyBatis-Plus.
 *   <li>Counters run beside an auto-increment column of MariaDB, Redis {@code INCR} and CosId.
 * </ul>
 *
 * Leaf's makers do not publish it on Maven Central, so only its table and its SQL statements are tested.
 */
@NullMarked
package io.coordkit.moving;

import org.jspecify.annotations.NullMarked;
