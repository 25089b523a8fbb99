package io.membership.benchmark;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;

import com.hazelcast.core.Offloadable;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import org.jspecify.annotations.Nullable;

/**
 * The entry processor of an {@link Addition}. It is serialized without reflection, as
 * Hazelcast recommends for speed.
 */
sealed class HazelcastAddition implements EntryProcessor<String, Long, Long>, IdentifiedDataSerializable {

	static final int FACTORY_ID = 1;

	private static final long serialVersionUID = 1;

	private transient Addition addition;

	private HazelcastAddition(Addition addition) {
		this.addition = addition;
	}

	/**
	 * Returns a processor.
	 * @param executor where it runs, or {@code null} for the thread of its partition
	 */
	static HazelcastAddition of(Addition addition, @Nullable String executor) {
		return (executor != null) ? new Offloaded(addition, executor) : new HazelcastAddition(addition);
	}

	@Override
	public Long process(Map.Entry<String, Long> entry) {
		Long sum = this.addition.applyTo(Objects.requireNonNullElse(entry.getValue(), 0L));
		entry.setValue(sum);
		return sum;
	}

	@Override
	public @Nullable EntryProcessor<String, Long, Long> getBackupProcessor() {
		return null;
	}

	@Override
	public int getFactoryId() {
		return FACTORY_ID;
	}

	/** One ID is enough, because all processors of a cluster have the same class. */
	@Override
	public int getClassId() {
		return 1;
	}

	@Override
	public void writeData(ObjectDataOutput out) throws IOException {
		out.writeInt(this.addition.amount());
		out.writeInt(this.addition.blockMillis());
		out.writeString(this.addition.padding());
	}

	@Override
	public void readData(ObjectDataInput in) throws IOException {
		this.addition = new Addition(in.readInt(), in.readInt(), Objects.requireNonNull(in.readString()));
	}

	private static final class Offloaded extends HazelcastAddition implements Offloadable {

		private static final long serialVersionUID = 1;

		private final String executor;

		Offloaded(Addition addition, String executor) {
			super(addition);
			this.executor = executor;
		}

		@Override
		public String getExecutorName() {
			return this.executor;
		}

	}

}
