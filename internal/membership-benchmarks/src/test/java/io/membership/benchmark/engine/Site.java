package io.membership.benchmark.engine;

import java.util.ArrayList;
import java.util.List;

/**
 * The host of a process.
 *
 * @param prefix what runs a command there
 * @param address its address
 * @param seedAddress that of the seed
 */
public record Site(List<String> prefix, String address, String seedAddress) {

	/** Returns a command that runs there, with both addresses in its environment. */
	List<String> command(String... words) {
		List<String> command = new ArrayList<>(this.prefix);
		command.addAll(List.of("env", "NODE_HOST=" + this.address, "SEED_HOST=" + this.seedAddress));
		command.addAll(List.of(words));
		return command;
	}

}
