package io.membership.spring.boot.autoconfigure.event;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.EventRejectedException;
import io.membership.concurrent.Threads;
import io.membership.testsupport.QueueRace;
import io.membership.testsupport.RaceScenario;

import org.springframework.context.support.GenericApplicationContext;

/** Races of the threads that publish cluster events with the retry of a rejected one. */
public final class StartupEventRaces {

	private static final GenericApplicationContext CONTEXT = new GenericApplicationContext();

	private StartupEventRaces() {
	}

	public static List<RaceScenario> scenarios() {
		return List.of(QueueRace.scenario("startup-events", "StartupEventQueue", StartupEventRaces::twoThreadsPublish));
	}

	private static void twoThreadsPublish() {
		QueueRace race = new QueueRace();
		StartupEventQueue queue = new StartupEventQueue(CONTEXT, () -> true, Threads.threadPerTask("retry"));
		AtomicBoolean hasRejected = new AtomicBoolean();
		race.run((item) -> queue.add(new StartupEventQueue.Event() {
			@Override
			public void send() {
				if (!hasRejected.getAndSet(true)) {
					throw new EventRejectedException("Busy");
				}
				race.take(item);
			}

			@Override
			public void discard(String reason) {
				// The race reports the missing item
			}
		}));
	}

}
