package io.membership.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.Belief;
import io.membership.process.Observations;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures how quickly eight nodes converge and detect a killed node when UDP is blocked.
 * Prints the rows of docs/benchmarks/firewalls.tsv.
 */
@InNamespaces
class FirewallMeasurement {

	private static final int SIZE = 8;

	private static final int KILLS = 3;

	@ParameterizedTest
	@CsvSource({ "NOWHERE,drop,UDP", "NOWHERE,drop,AUTO", "PAIR,drop,AUTO", "HALVES,drop,AUTO", "EVERYWHERE,drop,AUTO",
			"EVERYWHERE,reject,AUTO", "EVERYWHERE,drop,TCP" })
	void measure(Firewall firewall, String verdict, String transport) throws Exception {
		try (Nodes nodes = new Nodes()) {
			firewall.raise(nodes.network(), SIZE, "input", verdict);
			for (int i = 1; i <= SIZE; i++) {
				nodes.start(nodes.host(i), "transport=" + transport);
			}
			nodes.mesh().awaitHealth();
			Observations seen = nodes.mesh().observations();
			MemberUri last = Nodes.uri(nodes.host(SIZE));
			double gathered = (seen.lastChange() - seen.times(List.of(last), last, MemberStatus.ALIVE, 0).getMin())
					/ 1e6;
			double[] known = new double[KILLS];
			List<Belief> right = new ArrayList<>();
			for (int i = 0; i < KILLS; i++) {
				nodes.stayAlive(Duration.ofSeconds(4));
				MemberUri victim = Nodes.uri(nodes.host(SIZE - i));
				long killed = Belief.now();
				nodes.mesh().kill(victim);
				nodes.awaitSeen(victim, MemberStatus.DEAD);
				known[i] = (seen.times(nodes.mesh().members(), victim, MemberStatus.DEAD, killed).getMax() - killed)
						/ 1e6;
				nodes.start(nodes.host(SIZE - i), "transport=" + transport);
				nodes.mesh().awaitHealth();
				seen.doubts(killed).stream().filter((one) -> one.subject().equals(victim)).forEach(right::add);
			}
			List<Belief> wrong = seen.doubts(0).stream().filter((one) -> !right.contains(one)).toList();
			Arrays.sort(known);
			System.out.printf(Locale.ROOT, "measured: | %s, %s | %s | %.2f s | %.2f s (%.2f to %.2f) | %d |%n",
					firewall, verdict, transport, gathered, known[KILLS / 2], known[0], known[KILLS - 1],
					wrong.stream().map(Belief::subject).distinct().count());
			wrong.forEach(System.out::println);
		}
	}

}
