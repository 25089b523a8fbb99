package io.membership.spring.boot.autoconfigure.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.membership.testsupport.TestThreads;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MemoizingSupplierTests {

	@Test
	void firstResultIsKept() {
		Supplier<Integer> supplier = new MemoizingSupplier<>(new AtomicInteger()::incrementAndGet);
		assertThat(List.of(supplier.get(), supplier.get())).containsExactly(1, 1);
	}

	@Test
	void waitingLookupBlocksNoOtherThreadAndGetsItsResult() throws Exception {
		CompletableFuture<String> slow = new CompletableFuture<>();
		AtomicInteger lookups = new AtomicInteger();
		Supplier<String> supplier = new MemoizingSupplier<>(
				() -> (lookups.incrementAndGet() == 1) ? slow.join() : "quick");
		Future<String> waiting = TestThreads.runUntilItWaits(supplier::get);
		try {
			assertThat(TestThreads.runUntilItWaits(supplier::get).get(30, TimeUnit.SECONDS)).isEqualTo("quick");
		}
		finally {
			slow.complete("slow");
		}
		assertThat(waiting.get()).isEqualTo("quick");
	}

}
