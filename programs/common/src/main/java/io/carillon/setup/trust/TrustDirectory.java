// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import com.google.protobuf.ByteString;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.roster.MemberStore;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.KeyRecord;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.InstantSource;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory that {@code carillon.trust} names. One file has a member's whole record. A node's other files are derived from it, for
 * programs that read PEM.
 *
 * <p><b>Threading:</b> any thread, and any number of processes.
 */
public final class TrustDirectory implements MemberStore {
    public static final Path USUAL = Path.of("/var/lib/carillon-trust");
    /** The key and certificate for MariaDB's snapshots. */
    public static final String LINK = "link.pem";
    /** The key and certificate of a MySQL server. */
    public static final String SERVER = "server.pem";
    /** The CAs of those who may give or take a snapshot. */
    public static final String NODES = "nodes.pem";
    private static final String RECORD = "member";
    private static final ByteString FORMAT = ByteString.copyFromUtf8("carillon member 1\n");
    private static final int HEAD_BYTES = FORMAT.size() + 2 * Encodings.DIGEST_BYTES;
    private static final int BYTES_MAX = 8 << 20;
    /** A lock on a file belongs to the whole process, so its threads take turns. */
    private static final Object WRITERS = new Object();

    private final Path path;
    private volatile Version latest = new Version(ByteString.EMPTY, MemberRecord.getDefaultInstance());

    /** The head of the file has a digest of the record, and so tells whether the record must be parsed again. */
    private record Version(ByteString head, MemberRecord own) {
    }

    public TrustDirectory(final Path path) {
        this.path = path.toAbsolutePath().normalize();
    }

    public Path path() {
        return path;
    }

    public RosterMember member() {
        return new RosterMember(this, new X509Signatures(), new RosterClient(), InstantSource.system());
    }

    /** Makes the directory for {@code owner} alone. Its files get the same owner. */
    public void create(final UserPrincipal owner) throws IOException {
        Files.createDirectories(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        Files.setOwner(path, owner);
    }

    /** The record as it was last read or written. This does no I/O. */
    public MemberRecord cached() {
        return latest.own;
    }

    /** An empty record if this process has never seen one. */
    @Override
    public MemberRecord read() throws IOException {
        final Path file = path.resolve(RECORD);
        final Version known = latest;
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            final ByteString head = ByteString.copyFrom(in.readNBytes(HEAD_BYTES));
            if (!head.isEmpty() && head.equals(known.head)) {
                return known.own;
            }
            final byte[] body = in.readNBytes(BYTES_MAX);
            if (!head.equals(headOf(body))) {
                throw new IOException(file + " is damaged, or from a newer Carillon. To replace it, run 'carillon remove' for this member"
                    + " on another node, delete the file, and run 'carillon join' here with a new token. The data stays");
            }
            final MemberRecord own = MemberRecord.parseFrom(body);
            latest = new Version(head, own);
            return own;
        } catch (final NoSuchFileException e) {
            return known.own;
        } catch (final AccessDeniedException e) {
            throw new IOException("user " + System.getProperty("user.name") + " cannot read " + file + ". Only root and the server's user"
                + " may, to whom the directory must belong", e);
        }
    }

    /** The record of a member that has been admitted, and not been removed. */
    public MemberRecord readMember() throws IOException {
        final MemberRecord own = read();
        if (own.getId().isEmpty()) {
            throw new IOException(path + " has no keys. 'carillon init', 'carillon join' or 'carillon secure' makes them. If this"
                + " member has lost its keys, run 'carillon remove' for it on another node, and join it again");
        }
        RosterMember.entryOf(own);
        return own;
    }

    @Override
    public MemberRecord update(final Change<MemberRecord> change) throws IOException {
        final MemberRecord before = read();
        final MemberRecord after = change.of(before);
        return after.equals(before) ? before : write(now -> now.equals(before) ? after : change.of(now));
    }

    /** Writes the derived files again where they differ from the record, as after a crash. */
    public void repair() throws IOException {
        write(own -> own);
    }

    private MemberRecord write(final Change<MemberRecord> change) throws IOException {
        synchronized (WRITERS) {
            final UserPrincipal owner = Files.getOwner(path);
            try (FileChannel lock = openLock(owner); FileLock _ = lock.lock()) {
                final MemberRecord own = change.of(read());
                // The derived files come first, because the record confirms to other members what those files contain.
                if (Rosters.isNode(own.getRoster().getMembersOrDefault(own.getId(), RosterEntry.getDefaultInstance()))) {
                    WholeFile.secret(path.resolve(NODES), owner).write(authoritiesOfNodes(own.getRoster()));
                    WholeFile.secret(path.resolve(LINK), owner).write(pem(own.getLink()));
                    WholeFile.secret(path.resolve(SERVER), owner).write(pem(own.getServer()));
                }
                final byte[] body = own.toByteArray();
                final ByteString head = headOf(body);
                WholeFile.secret(path.resolve(RECORD), owner).write(head.concat(ByteString.copyFrom(body)).toByteArray());
                latest = new Version(head, own);
                return own;
            }
        }
    }

    private FileChannel openLock(final UserPrincipal owner) throws IOException {
        final Path file = path.resolve("lock");
        WholeFile.secret(file, owner).write("");
        return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    private static ByteString headOf(final byte[] body) {
        return FORMAT.concat(ByteString.copyFromUtf8(Encodings.digest(body)));
    }

    private static String authoritiesOfNodes(final Roster roster) {
        return Rosters.entries(roster, Rosters::isNode).stream()
            .flatMap(node -> Stream.concat(node.getAuthoritiesList().stream(), node.getServerAuthoritiesList().stream())).distinct()
            .map(authority -> Encodings.certificateAsPem(authority.toByteArray())).collect(Collectors.joining());
    }

    private static String pem(final KeyRecord key) {
        return Encodings.certificateAsPem(key.getCertificate().toByteArray()) + Encodings.keyAsPem(key.getKey().toByteArray());
    }
}
