package io.membership.spring.boot.autoconfigure.messages;

/** A client of a stream in {@link StreamRaces}, which takes no item until it resumes. */
interface PausingClient {

	/** Stands for a gap among the received values. */
	int GAP = -1;

	void open();

	/** Takes items in steps, and finally takes all. */
	void resume();

	void disconnect();

}
