package io.membership.spring.boot.autoconfigure.exclusive.internal.job;

import java.util.ArrayList;
import java.util.List;

import io.membership.spring.boot.autoconfigure.exclusive.internal.time.DatabaseClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LockRegistryTests {

	private final LockRegistry registry = new LockRegistry(() -> 0, new DatabaseClock(() -> 0));

	@Test
	void computedNameIsRegisteredUntilItsLastCallHasEnded() {
		LocalLockState lock = this.registry.beginCall("a");
		assertThat(this.registry.beginCall("a")).isSameAs(lock);
		this.registry.endCall(lock);
		assertThat(this.registry.names()).containsExactly("a");
		this.registry.endCall(lock);
		assertThat(this.registry.names()).isEmpty();
	}

	@Test
	void lockOfAComputedNameIsHeldPerRun() {
		assertThat(this.registry.beginCall("a")).matches((lock) -> lock.isTemporary() && lock.isPerRun());
	}

	@Test
	void permanentLockOutlivesACallWithItsName() {
		LocalLockState lock = this.registry.lock("a");
		this.registry.endCall(this.registry.beginCall("a"));
		assertThat(this.registry.find("a")).isSameAs(lock);
	}

	@Test
	void lockThatBecomesPermanentDuringACallKeepsItsState() {
		LocalLockState lock = this.registry.beginCall("a");
		this.registry.lock("a");
		this.registry.endCall(lock);
		assertThat(this.registry.find("a")).isSameAs(lock);
	}

	@Test
	void listenerGetsOnlyPermanentLocks() {
		List<String> names = new ArrayList<>();
		this.registry.lock("earlier");
		this.registry.beginCall("earlier call");
		this.registry.addListener((lock) -> names.add(lock.name()));
		this.registry.beginCall("later call");
		this.registry.beginCall("later");
		this.registry.lock("later");
		this.registry.lock("later");
		assertThat(names).containsExactly("earlier", "later");
	}

}
