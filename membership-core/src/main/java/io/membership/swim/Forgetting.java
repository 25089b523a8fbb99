package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * Forgets members that are dead, non-decryptable or left for long, but never a seed: two
 * halves of a mesh that forgot each other meet again where their seeds are.
 * Non-decryptable ones are no exception, although they live, because there is no way from
 * there to dead: they would stay for ever. But each datagram of theirs counts as a sign
 * of life.
 */
final class Forgetting extends Part {

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

	/** How late, at most, a member is forgotten, as a share of the time that it takes. */
	private static final int DELAY_SHARE = 16;

	private final Rumors rumors;

	private final Predicate<MemberUri> isSeed;

	private final Inquiry inquiry;

	private final Clock.Timer next;

	/**
	 * Creates the forgetting of one node.
	 * @param isSeed whether to forget somebody never
	 * @param probe pings one URI and tells the result
	 */
	Forgetting(Context context, Rumors rumors, Predicate<MemberUri> isSeed,
			BiConsumer<MemberUri, Consumer<ProbeResult>> probe) {
		super(context);
		this.rumors = rumors;
		this.isSeed = isSeed;
		this.next = this.clock.timer();
		this.inquiry = new Inquiry(context, this.table.gone(), probe, this::contradict);
		this.table.whenDoubted(this.inquiry::doubt);
	}

	/** As somebody else who knows it, one member tells another what became of a third. */
	private void contradict(MemberUri to, Rumor last) {
		this.table.addresses()
			.send(to, new Message.Leave(this.table.selfUri(), List.of(Dissemination.lastCopyOf(last))));
	}

	/** Begins, or goes on with other options. */
	void begin() {
		if (options().uses(MembershipExtension.FORGETTING)) {
			try {
				forget(options().forgetAfter());
			}
			finally {
				this.next.in(pause(), this::begin);
			}
		}
		else {
			this.next.cancel();
			this.table.gone().expire(Duration.ZERO);
		}
	}

	void stop() {
		this.next.cancel();
		this.inquiry.stop();
	}

	private Duration pause() {
		Duration wanted = options().forgetAfter().dividedBy(DELAY_SHARE);
		return Durations.longer(Durations.shorter(wanted, LONGEST_PAUSE), options().protocolPeriod());
	}

	private void forget(Duration after) {
		for (Rumor last : this.table.gone().over(after)) {
			if (this.isSeed.test(last.uri()) || this.table.isSelf(last.uri())) {
				this.table.gone().prolong(last.uri());
			}
			else {
				this.rumors.forget(last.uri(), Evidence.own(Cause.FORGOTTEN));
				this.table.gone().bury(last);
			}
		}
		this.table.gone().expire(after);
	}

}
