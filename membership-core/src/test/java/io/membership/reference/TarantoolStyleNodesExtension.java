package io.membership.reference;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * JUnit extension that runs the nodes of one test class and checks each with a
 * {@link PacketSizeChecker}. The nodes start without payloads or seeds, on free ports, so
 * that test classes can run in parallel.
 */
final class TarantoolStyleNodesExtension
		implements BeforeAllCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {

	private final String host;

	private final @Nullable String bindAddress;

	private final int count;

	private final List<String> keys;

	private final List<TarantoolStyleNode> nodes = new ArrayList<>();

	/** Creates nodes that are advertised under a host name. */
	TarantoolStyleNodesExtension(String host, int count, String... keys) {
		this(host, null, count, keys);
	}

	/**
	 * Creates nodes.
	 * @param host the advertised host
	 * @param bindAddress the address to bind, or {@code null} for all
	 * @param count the number of nodes
	 * @param keys the encryption keys that the test will use
	 */
	TarantoolStyleNodesExtension(String host, @Nullable String bindAddress, int count, String... keys) {
		this.host = host;
		this.bindAddress = bindAddress;
		this.count = count;
		this.keys = List.of(keys);
	}

	void start() {
		for (int i = 0; i < this.count; i++) {
			this.nodes.add(startNode());
		}
	}

	private TarantoolStyleNode startNode() {
		TarantoolStyleNode node = new TarantoolStyleNode(this.host, this.bindAddress);
		while (this.keys.stream().anyMatch(node::looksLikePlaintext)) {
			node.dispose();
			node = new TarantoolStyleNode(this.host, this.bindAddress);
		}
		return node;
	}

	/** Returns a node by its number, starting at 1 as in Tarantool's tests. */
	TarantoolStyleNode node(int number) {
		return this.nodes.get(number - 1);
	}

	List<TarantoolStyleNode> all() {
		return List.copyOf(this.nodes);
	}

	void assertNoViolations() {
		assertThat(this.nodes)
			.allSatisfy((node) -> assertThat(node.sizeChecker().violations()).as(node.uri().toString()).isEmpty());
	}

	@Override
	public void close() {
		this.nodes.forEach(TarantoolStyleNode::dispose);
		assertNoViolations();
	}

	@Override
	public void beforeAll(ExtensionContext context) {
		start();
	}

	@Override
	public void afterEach(ExtensionContext context) {
		assertNoViolations();
	}

	@Override
	public void afterAll(ExtensionContext context) {
		close();
	}

}
