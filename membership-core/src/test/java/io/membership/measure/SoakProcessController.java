package io.membership.measure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.membership.MemberUri;
import io.membership.faults.NamespaceHost;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;
import org.jspecify.annotations.Nullable;

/**
 * Controls a {@link SoakNodeProcess} across restarts. Starting does not block; the first
 * use waits until the process is ready.
 */
final class SoakProcessController implements AutoCloseable {

	private static final int ANY_PORT = 0;

	private static final long TIMEOUT_SECONDS = 600;

	private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

	private final NamespaceHost host;

	private final int stableCount;

	private final String snapshots;

	private final List<MemberUri> seeds;

	private @Nullable ChildProcess child;

	private boolean started;

	private List<MemberUri> stableNodes = List.of();

	private int port = ANY_PORT;

	/**
	 * Creates a controller without starting the process. The process runs one node into
	 * which the test injects faults. It may also run stable nodes, which keep running.
	 * @param host the host to run on
	 * @param stableCount the number of stable nodes
	 * @param snapshots the path prefix of the member list snapshot files
	 * @param seeds the seed nodes of all nodes
	 */
	SoakProcessController(NamespaceHost host, int stableCount, String snapshots, List<MemberUri> seeds) {
		this.host = host;
		this.stableCount = stableCount;
		this.snapshots = snapshots;
		this.seeds = seeds;
	}

	/** Starts the process on any free port. */
	void startOnAnyPort() throws IOException {
		this.port = ANY_PORT;
		start();
	}

	/** Starts the process on its previous port. */
	void start() throws IOException {
		List<Object> arguments = new ArrayList<>(
				List.of(this.stableCount, this.host.address(), this.port, this.snapshots));
		arguments.addAll(this.seeds);
		this.started = false;
		this.child = this.host.on(JavaCommand.of(SoakNodeProcess.class, arguments.toArray())).start(this::read);
	}

	/** Whether the process has reported that its nodes are running. */
	boolean isReady() {
		String begin = this.started ? null : this.answers.poll();
		if (begin != null) {
			begin(begin);
		}
		return this.started;
	}

	private ChildProcess started() throws InterruptedException {
		ChildProcess running = running();
		if (!this.started) {
			begin(answer("start"));
		}
		return running;
	}

	private void begin(String answer) {
		List<MemberUri> uris = Arrays.stream(answer.split(" ", -1)).map(MemberUri::parse).toList();
		this.stableNodes = uris.subList(0, uris.size() - 1);
		this.port = uris.get(uris.size() - 1).port();
		this.started = true;
	}

	private void read(String line) {
		if (line.startsWith(SoakNodeProcess.ANSWER)) {
			this.answers.add(line.substring(SoakNodeProcess.ANSWER.length()));
		}
		else {
			System.out.println(line);
		}
	}

	/** Returns the URIs of the stable nodes. */
	List<MemberUri> stableNodes() throws InterruptedException {
		started();
		return this.stableNodes;
	}

	/**
	 * Whether this process is checked for leaks, and so must not be paused or killed.
	 */
	boolean isWatched() {
		return this.stableCount > 0;
	}

	/** Sends a command to the process, for the node into which faults are injected. */
	void send(String command) throws IOException, InterruptedException {
		this.port = MemberUri.parse(request(command)).port();
	}

	/** Returns the resource metrics of the process. */
	Map<String, Long> sample() throws IOException, InterruptedException {
		Map<String, Long> figures = new LinkedHashMap<>();
		for (String figure : request(SoakNodeProcess.SAMPLE).split(" ", -1)) {
			int end = figure.lastIndexOf('=');
			figures.put(figure.substring(0, end), Long.parseLong(figure.substring(end + 1)));
		}
		return figures;
	}

	/** Returns the member list of each running node. */
	Map<MemberUri, String> memberLists() throws IOException, InterruptedException {
		String[] words = request(SoakNodeProcess.VIEWS).split(" ", -1);
		Map<MemberUri, String> memberLists = new LinkedHashMap<>();
		for (int i = 0; i + 1 < words.length; i += 2) {
			memberLists.put(MemberUri.parse(words[i]), words[i + 1]);
		}
		return memberLists;
	}

	private String request(String command) throws IOException, InterruptedException {
		started().send(command);
		return answer(command);
	}

	private String answer(String question) throws InterruptedException {
		String answer = this.answers.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
		if (answer == null) {
			throw new IllegalStateException("No answer to '" + question + "'");
		}
		return answer;
	}

	private ChildProcess running() {
		ChildProcess running = this.child;
		if (running == null || !running.isAlive()) {
			throw new IllegalStateException("A node process exited unexpectedly");
		}
		return running;
	}

	/** Pauses the process with SIGSTOP until the result is closed. */
	ChildProcess.Pause pause() throws IOException, InterruptedException {
		return started().pause();
	}

	void kill() throws InterruptedException {
		started().close();
		this.child = null;
	}

	@Override
	public void close() {
		if (this.child != null) {
			this.child.close();
		}
	}

}
