package io.membership.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipObserver;
import io.membership.message.Message;
import io.membership.net.AddressBook;
import io.membership.net.Gate;
import io.membership.swim.SendResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes messages and sends them to the recipient's addresses. A message waits if the
 * recipient's name is still being resolved. Confined to the protocol thread after
 * construction.
 */
final class Outbox {

	/** The IPv6 header has 40 bytes, the IPv4 header 20 (RFC 8200 §3, RFC 791 §3.1). */
	private static final int IPV6_HEADER_EXCESS = 20;

	private static final Logger logger = LoggerFactory.getLogger(Outbox.class);

	private final AddressBook addresses;

	private final Detours detours;

	private final MembershipObserver observer;

	private final LostDatagrams lost;

	private final Gate gate;

	private final Predicate<MemberUri> isAlive;

	private final BiConsumer<MemberUri, SendResult> undeliverable;

	/** The LEAVE messages that may still be waiting for name resolution. */
	private final List<CompletableFuture<SendResult>> goodbyes = new ArrayList<>();

	private final BiFunction<MemberUri, Message, byte[]> encode;

	private final IntSupplier maxPacketSize;

	private final BooleanSupplier isTarantoolMode;

	/**
	 * Creates a sender.
	 * @param lost notified of sent packets and send failures
	 * @param gate notified of each destination, so that the responses pass its rate limit
	 * @param isAlive tests whether a member is alive, in which case its name is not
	 * resolved again
	 * @param undeliverable notified if a message was reported as sent but failed later
	 */
	Outbox(BiFunction<MemberUri, Message, byte[]> encode, IntSupplier maxPacketSize, BooleanSupplier isTarantoolMode,
			AddressBook addresses, Detours detours, MembershipObserver observer, LostDatagrams lost, Gate gate,
			Predicate<MemberUri> isAlive, BiConsumer<MemberUri, SendResult> undeliverable) {
		this.encode = encode;
		this.maxPacketSize = maxPacketSize;
		this.isTarantoolMode = isTarantoolMode;
		this.addresses = addresses;
		this.detours = detours;
		this.observer = observer;
		this.lost = lost;
		this.gate = gate;
		this.isAlive = isAlive;
		this.undeliverable = undeliverable;
	}

	/**
	 * Returns the largest packet that reaches a recipient without fragmentation.
	 * Tarantool does not allow for the longer IPv6 header, so neither does Tarantool
	 * mode.
	 * @param ipv4Size the largest packet over IPv4
	 */
	int maxUnfragmentedSize(MemberUri to, int ipv4Size) {
		return (this.addresses.isIpv6(to) && !this.isTarantoolMode.getAsBoolean()) ? ipv4Size - IPV6_HEADER_EXCESS
				: ipv4Size;
	}

	SendResult send(MemberUri to, Message message) {
		byte[] datagram = this.encode.apply(to, message);
		if (datagram.length > this.maxPacketSize.getAsInt()) {
			this.observer.dropped(DropReason.TOO_LARGE);
			return SendResult.TOO_LARGE;
		}
		Delivery delivery = new Delivery(to, message, datagram);
		if (message instanceof Message.Leave) {
			this.goodbyes.removeIf(CompletableFuture::isDone);
			delivery.done = new CompletableFuture<>();
			this.goodbyes.add(delivery.done);
		}
		this.addresses.find(to, !this.isAlive.test(to), delivery);
		return delivery.returned();
	}

	/**
	 * Resends a message in a way that detects an ICMP "port unreachable" from the
	 * recipient's host. Does nothing if the address is still unknown, because the first
	 * send has already started to resolve it.
	 */
	void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		byte[] datagram = this.encode.apply(to, message);
		if (datagram.length <= this.maxPacketSize.getAsInt() && this.addresses.known(to) != null) {
			this.addresses.find(to, false, new Refusals(to, message, datagram, onRefused));
		}
	}

	/**
	 * Returns the means to retry a direct PING by TCP, or {@code null} for any other
	 * message. A forwarded PING is not retried, because its originator has already tried
	 * TCP.
	 */
	private Detours.@Nullable Question question(MemberUri to, Message message, byte[] datagram) {
		boolean asks = message instanceof Message.ShortPing || (message instanceof Message.Ping ping
				&& to.equals(ping.data().target()) && Objects.equals(ping.sender(), ping.data().source()));
		return !asks ? null : new Detours.Question(datagram.length, () -> {
			byte[] again = this.encode.apply(to, message);
			this.observer.sent(message.type(), again.length);
			return again;
		});
	}

	/**
	 * Returns a future that completes when all LEAVE messages have been sent or have
	 * failed.
	 */
	CompletableFuture<Void> goodbyes() {
		return CompletableFuture.allOf(this.goodbyes.toArray(CompletableFuture[]::new)).thenRun(this.detours::flush);
	}

	/**
	 * One message for one or more addresses. Several addresses may lead to the same
	 * process, which would reject identical bytes as a replay, so each address gets a
	 * packet that is encrypted separately.
	 */
	private abstract class Copies implements AddressBook.Route {

		final MemberUri to;

		final Message message;

		final byte[] datagram;

		private boolean isFirst = true;

		Copies(MemberUri to, Message message, byte[] datagram) {
			this.to = to;
			this.message = message;
			this.datagram = datagram;
		}

		final byte[] nextPacket() {
			byte[] packet = this.isFirst ? this.datagram : Outbox.this.encode.apply(this.to, this.message);
			this.isFirst = false;
			return packet;
		}

	}

	/** Sends a message to the recipient's addresses as they are resolved. */
	private final class Delivery extends Copies {

		/** Set only for a LEAVE, the only message that a caller waits for. */
		private @Nullable CompletableFuture<SendResult> done;

		private @Nullable SendResult result;

		/** Whether the message was reported as sent before its result was known. */
		private boolean isPromised;

		Delivery(MemberUri to, Message message, byte[] datagram) {
			super(to, message, datagram);
		}

		@Override
		public boolean isRetriedIfLost() {
			return this.message instanceof Message.ShortPing;
		}

		@Override
		public void to(InetSocketAddress address) {
			boolean sent = transmit(address);
			if (sent && this.result != SendResult.SENT) {
				Outbox.this.lost.sent(this.to, this.message, this.datagram.length);
				this.result = SendResult.SENT;
				complete(this.result);
			}
			else if (this.result == null) {
				this.result = SendResult.FAILED;
			}
		}

		private boolean transmit(InetSocketAddress address) {
			Outbox.this.gate.sent(address);
			try {
				Outbox.this.detours.send(nextPacket(), address, question(this.to, this.message, this.datagram));
			}
			catch (IOException ex) {
				Outbox.this.observer.dropped(DropReason.SEND_FAILED);
				Outbox.this.lost.failed(this.to, this.datagram.length);
				logger.debug("Sending to {} failed", address, ex);
				return false;
			}
			Outbox.this.observer.sent(this.message.type(), this.datagram.length);
			return true;
		}

		@Override
		public void end() {
			if (this.result == null) {
				Outbox.this.observer.dropped(DropReason.UNRESOLVABLE);
				this.result = SendResult.UNRESOLVABLE;
			}
			complete(this.result);
			if (this.isPromised && this.result != SendResult.SENT) {
				Outbox.this.undeliverable.accept(this.to, this.result);
			}
		}

		private void complete(SendResult how) {
			if (this.done != null) {
				this.done.complete(how);
			}
		}

		/** Returns the result so far. A later failure is reported to the protocol. */
		SendResult returned() {
			this.isPromised = this.result == null;
			return (this.result != null) ? this.result : SendResult.SENT;
		}

	}

	/**
	 * Sends a message to all addresses of the recipient, and reports a refusal only if
	 * every address refuses it. Otherwise the recipient could still be running at another
	 * address.
	 */
	private final class Refusals extends Copies {

		private final Runnable onRefused;

		/**
		 * The number of addresses that have not refused, plus one until all addresses are
		 * known.
		 */
		private int open = 1;

		Refusals(MemberUri to, Message message, byte[] datagram, Runnable onRefused) {
			super(to, message, datagram);
			this.onRefused = onRefused;
		}

		@Override
		public void to(InetSocketAddress address) {
			this.open++;
			if (Outbox.this.detours.probeRefusal(nextPacket(), address, question(this.to, this.message, this.datagram),
					this::end)) {
				Outbox.this.observer.sent(this.message.type(), this.datagram.length);
			}
		}

		@Override
		public void end() {
			this.open--;
			if (this.open == 0) {
				this.onRefused.run();
			}
		}

	}

}
