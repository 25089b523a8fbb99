package io.membership.spring.boot.autoconfigure.exclusive.internal.coordination;

import io.membership.spring.boot.autoconfigure.exclusive.internal.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.ServerSessions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.MockedStatic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.times;

/** Tests how the id of a run's connection reaches the next holder. */
class FrozenHolderTests extends AbstractJobProcessTests {

	@Test
	void renewalNamesTheConnectionOfAnOpenTransaction() {
		JobProcess holder = start();
		holder.run(holder.unscheduledJob(LOCK), (run) -> {
			run.heldLease().onTransactionBegun("transaction", 12);
			assertThat(renew(holder)).contains(" connection/1 12 0 payouts");
			run.heldLease().onTransactionEnded("transaction");
			assertThat(renew(holder)).doesNotContain("connection");
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void takeoverEndsTransactionsOnlyOfAnUnfinishedRun(boolean isUnfinished) {
		JobProcess former = start();
		ExclusiveJob job = former.unscheduledJob(LOCK);
		JobProcess next = start();
		next.unscheduledJob(LOCK);
		Runnable takeover = () -> {
			former.loseSession();
			next.heartbeat();
		};
		try (MockedStatic<ServerSessions> sessions = mockStatic(ServerSessions.class)) {
			former.run(job, (_) -> (isUnfinished ? takeover : JobProcess.NOTHING).run());
			takeover.run();
			assertThat(holder()).isEqualTo(next.sessionId());
			sessions.verify(() -> ServerSessions.endTransactions(any(), eq(LOCK),
					argThat((session) -> session.id() == former.sessionId())), times(isUnfinished ? 1 : 0));
		}
	}

	private String renew(JobProcess process) {
		process.heartbeat();
		return this.database.texts("SELECT WANTS FROM MEMBERSHIP_SESSION").getFirst();
	}

}
