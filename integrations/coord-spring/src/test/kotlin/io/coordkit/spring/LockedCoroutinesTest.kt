package io.coordkit.spring

import io.coordkit.lock.Hold
import io.coordkit.lock.LockClient
import io.coordkit.lock.LockLostException
import io.coordkit.testkit.Patiently
import java.util.concurrent.Executors
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import kotlinx.coroutines.yield
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled

/** Functions that suspend hold their lock until their coroutine has ended. Each test runs on one thread. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LockedCoroutinesTest {
    private val application = LockedApplication(listOf(), Accounts::class.java)
    private val accounts = application.bean(Accounts::class.java)

    open class Accounts {
        @Locked("#{#name}", maxWait = "1m", atMost = "1h")
        open suspend fun pay(name: String, hold: Hold?, work: suspend (Hold) -> String): String = work(hold!!)

        @Locked("#{#name}", maxWait = "0s", ifBusy = Locked.IfBusy.SKIP)
        open suspend fun isFree(name: String): Boolean = true

        @Locked("#{#name}")
        open fun entries(name: String, hold: Hold?): Flow<Boolean> = flow { repeat(2) { emit(hold!!.isHeld) } }

        @Locked("#{#name}")
        open suspend fun laterEntries(name: String, hold: Hold?): Flow<Boolean> = flow { emit(hold!!.isHeld) }
    }

    @AfterAll
    fun stop() = application.close()

    /** A compiled call of `runBlocking` would not run with the older coroutines of Spring Boot 4.1. */
    private fun test(body: suspend CoroutineScope.() -> Unit) {
        Executors.newSingleThreadExecutor().asCoroutineDispatcher().use { thread ->
            mono(thread) { withTimeout(60_000, body) }.block()
        }
    }

    @EnableScheduling
    open class Jobs {
        @Scheduled(cron = "* * * * * *")
        @Locked("bills")
        open suspend fun bill() = yield()
    }

    @Test
    fun scheduledFunction_claimsItsCronTime() {
        LockedApplication(listOf(), Jobs::class.java).use { scheduled ->
            val admin = scheduled.bean(LockClient::class.java).admin()
            Patiently.await("a claim", LockedApplication.MAX_WAIT) { admin.list("cron:bills:", 1).isNotEmpty() }
        }
    }

    @Test
    fun function_waitsWithoutItsThread_andHoldsTheLockWhileSuspended() = test {
        val other = application.acquire("waits")
        val started = CompletableDeferred<Unit>()
        val work = CompletableDeferred<String>()
        val result = async(CoroutineName("ann"), CoroutineStart.UNDISPATCHED) {
            accounts.pay("waits", null) {
                started.complete(Unit)
                work.await() + " by " + currentCoroutineContext()[CoroutineName]?.name
            }
        }
        assertThat(started.isCompleted).isFalse()
        other.close()
        started.await()
        assertThat(accounts.isFree("waits")).isFalse()
        work.complete("paid")
        assertThat(result.await()).isEqualTo("paid by ann")
        assertThat(accounts.isFree("waits")).isTrue()
    }

    @Test
    fun cancel_keepsTheLockUntilTheCoroutineHasEnded() = test {
        val started = CompletableDeferred<Hold>()
        val cleaning = CompletableDeferred<Unit>()
        val cleaned = CompletableDeferred<Unit>()
        val caller = launch {
            accounts.pay("cancel", null) { hold ->
                try {
                    started.complete(hold)
                    awaitCancellation()
                } finally {
                    cleaning.complete(Unit)
                    withContext(NonCancellable) { cleaned.await() }
                }
            }
        }
        val hold = started.await()
        caller.cancelAndJoin()
        cleaning.await()
        assertThat(accounts.isFree("cancel")).isFalse()
        assertThat(hold.isHeld).isTrue()
        cleaned.complete(Unit)
        assertThat(accounts.pay("cancel", null) { "next" }).isEqualTo("next")
    }

    @Test
    fun loss_cancelsTheCoroutine_andFailsTheCaller() = test {
        val cancelled = CompletableDeferred<Unit>()
        val failure = runCatching {
            accounts.pay("loss", null) { hold ->
                try {
                    yield()
                    LockedApplication.lose(hold)
                    awaitCancellation()
                } finally {
                    cancelled.complete(Unit)
                }
            }
        }
        assertThat(failure.exceptionOrNull()).isInstanceOf(LockLostException::class.java)
        cancelled.await()
    }

    @Test
    fun closedClient_keepsTheLockUntilTheCoroutineHasEnded() = test {
        LockedApplication(listOf(), Accounts::class.java).use { closing ->
            val cleaned = CompletableDeferred<Unit>()
            val started = CompletableDeferred<Hold>()
            val caller = async {
                runCatching {
                    closing.bean(Accounts::class.java).pay("closed", null) { hold ->
                        try {
                            yield()
                            started.complete(hold)
                            awaitCancellation()
                        } finally {
                            withContext(NonCancellable) { cleaned.await() }
                        }
                    }
                }
            }
            val hold = started.await()
            Patiently.closeWithoutWaiting(closing.bean(LockClient::class.java))
            assertThat(caller.await().exceptionOrNull()).isInstanceOf(LockLostException::class.java)
            val whileCleaning = runCatching { hold.check() }.exceptionOrNull()
            cleaned.complete(Unit)
            assertThat(whileCleaning).describedAs("lost, but still open").isInstanceOf(LockLostException::class.java)
        }
    }

    @Test
    fun innerFunction_entersTheLockAgain() = test {
        val inner = accounts.pay("inner", null) {
            yield()
            accounts.isFree("inner").toString()
        }
        assertThat(inner).isEqualTo("true")
    }

    @Test
    fun flow_locksWhileItIsCollected() = test {
        val entries = accounts.entries("flow", null)
        assertThat(accounts.isFree("flow")).isTrue()
        assertThat(entries.toList()).containsExactly(true, true)
        assertThat(accounts.laterEntries("flow", null).toList()).containsExactly(true)
        assertThat(accounts.isFree("flow")).isTrue()
    }
}
