package io.membership.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Snapshot} in a file. What goes wrong is logged and never fatal: a node
 * without its snapshot is a node that starts for the first time.
 */
final class SnapshotFile {

	private static final Logger logger = LoggerFactory.getLogger(SnapshotFile.class);

	/** As many as Linux follows. */
	private static final int MOST_LINKS = 40;

	private final Path file;

	private boolean failing;

	SnapshotFile(Path file) {
		this.file = file.toAbsolutePath();
	}

	/** Returns what the file holds, or {@code null} if there is nothing of use. */
	@Nullable Snapshot read() {
		if (!this.failing && isMountPoint()) {
			this.failing = true;
			logger.warn("snapshot file={} is mounted by itself, so it cannot be replaced and nothing is written:"
					+ " mount its directory instead", this.file);
		}
		if (Files.notExists(this.file)) {
			logger.debug("snapshot file={} does not exist yet", this.file);
			return null;
		}
		try {
			Snapshot snapshot = SnapshotFormat.parse(text());
			logger.info("snapshot file={} self={} incarnation={} members={}", this.file, snapshot.self(),
					snapshot.incarnation(), snapshot.members().size());
			return snapshot;
		}
		catch (IOException | RuntimeException ex) {
			logger.warn("snapshot file={} ignored reason=\"{}\"", this.file, reason(ex));
			return null;
		}
	}

	/** Only Linux tells, and only there files are mounted. */
	private boolean isMountPoint() {
		Path mounts = Path.of("/proc/self/mountinfo");
		if (!Files.isReadable(mounts)) {
			return false;
		}
		try (Stream<String> lines = Files.lines(mounts, StandardCharsets.ISO_8859_1)) {
			return isMountPoint(lines, this.file.toRealPath());
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("Nobody knows whether {} is mounted", this.file, ex);
			return false;
		}
	}

	/**
	 * Tells whether there is a mount at a path.
	 * @param mounts lines of proc_pid_mountinfo(5), of which the fifth field is the place
	 */
	static boolean isMountPoint(Stream<String> mounts, Path path) {
		String place = new String(path.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
			.replace("\\", "\\134")
			.replace(" ", "\\040")
			.replace("\t", "\\011")
			.replace("\n", "\\012");
		return mounts.map((line) -> line.split(" ", 6))
			.anyMatch((fields) -> fields.length > 4 && fields[4].equals(place));
	}

	/** A pipe would block, and a device never end. */
	private String text() throws IOException {
		if (!Files.isRegularFile(this.file)) {
			throw new IOException("not a regular file");
		}
		byte[] bytes;
		try (InputStream input = Files.newInputStream(this.file)) {
			bytes = input.readNBytes(SnapshotFormat.MOST_BYTES + 1);
		}
		if (bytes.length > SnapshotFormat.MOST_BYTES) {
			throw new IOException("larger than " + SnapshotFormat.MOST_BYTES + " bytes");
		}
		try {
			return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
		}
		catch (CharacterCodingException ex) {
			throw new IOException("not a text in UTF-8", ex);
		}
	}

	/**
	 * Replaces the file as a whole: whatever happens, there is the old one or the new
	 * one.
	 * @return whether that worked
	 */
	synchronized boolean write(Snapshot snapshot) {
		try {
			replace(target(), SnapshotFormat.print(snapshot));
			this.failing = false;
			return true;
		}
		catch (IOException | RuntimeException ex) {
			if (!this.failing) {
				this.failing = true;
				logger.warn("snapshot file={} not written reason=\"{}\" (tried again, logged once)", this.file,
						reason(ex));
			}
			return false;
		}
	}

	/** Returns where symbolic links lead, though there may be no file yet. */
	private Path target() throws IOException {
		// The system follows them first: it refuses those of strangers in shared
		// directories
		if (Files.isSymbolicLink(this.file) && !Files.notExists(this.file) && !Files.isRegularFile(this.file)) {
			throw new IOException("a link that leads to no regular file");
		}
		Path target = this.file;
		for (int i = 0; i < MOST_LINKS && Files.isSymbolicLink(target); i++) {
			target = target.resolveSibling(Files.readSymbolicLink(target));
		}
		return target;
	}

	private void replace(Path target, String text) throws IOException {
		Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
		try {
			writeTemporary(temporary, text);
			Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
		}
		catch (IOException | RuntimeException ex) {
			discard(temporary);
			throw ex;
		}
	}

	/** Half a file is of no use, and the disk may be full. */
	private static void discard(Path temporary) {
		try {
			Files.deleteIfExists(temporary);
		}
		catch (IOException | RuntimeException ex) {
			logger.debug("{} cannot be deleted", temporary, ex);
		}
	}

	/** To create it anew follows no link that somebody else may have put there. */
	private void writeTemporary(Path temporary, String text) throws IOException {
		Files.deleteIfExists(temporary);
		Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
		try (FileChannel channel = FileChannel.open(temporary, options, ownerOnly())) {
			restrictToOwner(Files.getFileAttributeView(temporary, AclFileAttributeView.class));
			ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
			while (bytes.hasRemaining()) {
				channel.write(bytes);
			}
			channel.force(true);
		}
	}

	/** Where a file is created with attributes of its owner, this is done already. */
	static void restrictToOwner(@Nullable AclFileAttributeView access) throws IOException {
		if (access != null) {
			access.setAcl(List.of(AclEntry.newBuilder()
				.setType(AclEntryType.ALLOW)
				.setPrincipal(access.getOwner())
				.setPermissions(EnumSet.allOf(AclEntryPermission.class))
				.build()));
		}
	}

	private FileAttribute<?>[] ownerOnly() {
		boolean posix = this.file.getFileSystem().supportedFileAttributeViews().contains("posix");
		return posix
				? new FileAttribute<?>[] {
						PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")) }
				: new FileAttribute<?>[0];
	}

	/** Exceptions of files often say no more than the name of the file. */
	private static String reason(Exception ex) {
		boolean says = ex.getMessage() != null && !(ex instanceof FileSystemException file && file.getReason() == null);
		return says ? String.valueOf(ex.getMessage()) : ex.getClass().getSimpleName() + ": " + ex.getMessage();
	}

	@Override
	public String toString() {
		return this.file.toString();
	}

}
