// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.place.ObjectStore;
import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The backups in one place, with the keys to read them. Any thread may call it. */
public final class Repository implements AutoCloseable {
    private static final Pattern BRANCH = Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\.([0-9a-f]{16})");
    private static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final ObjectStore place;
    private final Envelope envelope;

    /** With {@code allowsClear} it also reads objects from before the backup had a key. */
    public Repository(final ObjectStore place, final List<LogKey> keys, final boolean allowsClear) {
        this.place = place;
        envelope = new Envelope(keys, allowsClear);
    }

    public static Repository open(final PlaceSettings settings) throws IOException {
        return open(settings, false);
    }

    public static Repository open(final PlaceSettings settings, final boolean allowsClear) throws IOException {
        final List<LogKey> keys = settings.keyFile().isEmpty() ? List.of() : LogKeys.read(Path.of(settings.keyFile()));
        return new Repository(settings.open(), keys, allowsClear);
    }

    /** The id of the key that encrypts new objects; empty if they are not encrypted. */
    public String keyId() {
        return envelope.keyId() == LogKey.NO_ID ? "" : LogKey.nameOf(envelope.keyId());
    }

    /** Stores an object and removes it again, so that the exception says why that cannot be done. */
    public void requireWritable() throws IOException {
        final String name = "probe-" + UUID.randomUUID();
        place.put(name, new byte[1]);
        place.delete(name);
    }

    /** The branches that have pieces. */
    public List<Branch> branches() throws IOException {
        final List<Branch> branches = new ArrayList<>();
        for (final Branch branch : folders()) {
            if (!Piece.list(place, branch, "").isEmpty()) {
                branches.add(branch);
            }
        }
        return branches;
    }

    List<Branch> folders() throws IOException {
        return place.folders().stream().map(BRANCH::matcher).filter(Matcher::matches)
            .map(name -> new Branch(UUID.fromString(name.group(1)), HexFormat.fromHexDigitsToLong(name.group(2)))).toList();
    }

    /** The branch that an operator means by its name, or by the beginning of its name or its stamp. */
    public Branch branch(final String typed) throws IOException {
        final String text = typed.strip().toLowerCase(Locale.ROOT);
        final List<Branch> all = folders();
        final List<Branch> meant = all.stream().filter(branch -> !text.isEmpty() && ("." + branch).contains("." + text)).toList();
        if (meant.size() != 1) {
            throw new IOException("'" + typed + "' names " + (meant.isEmpty() ? "no branch" : "several branches") + " in " + this + ". "
                + (all.isEmpty() ? "It has no backup" : "The branches are:")
                + all.stream().map(branch -> "\n  " + branch).collect(Collectors.joining()));
        }
        return meant.getFirst();
    }

    /** One timeline for each branch that is not merely the past of another branch, the most recent one last. */
    public List<Timeline> timelines() throws IOException {
        final List<Timeline> all = new ArrayList<>();
        for (final Branch branch : folders()) {
            if (!Piece.list(place, branch, "").isEmpty() || !place.list(BaseManifest.folder(branch), "").isEmpty()) {
                all.add(timeline(branch));
            }
        }
        return all.stream().filter(one -> all.stream().noneMatch(other -> other.continues(one)))
            .sorted(Comparator.comparingLong(Timeline::lastTimeMs)).toList();
    }

    /** The timeline that ends with {@code branch}. It is empty while that branch has no piece. */
    public Timeline timeline(final Branch branch) throws IOException {
        return Timeline.of(this, branch);
    }

    /** The timeline of the cluster that has this view, also before its branch has a piece. */
    public Timeline timeline(final FeedRecord.ViewChange view) throws IOException {
        return new Timeline(this, view.branch(), view.forks(), "");
    }

    /** The bases that were taken in {@code branch}. A manifest that cannot be read goes to {@code problems}. */
    public List<BaseManifest> bases(final Branch branch, final Consumer<IOException> problems) throws IOException {
        final List<BaseManifest> bases = new ArrayList<>();
        for (final ObjectStore.Entry entry : place.listAll(BaseManifest.folder(branch))) {
            try {
                if (BaseManifest.isManifest(entry.name())) {
                    bases.add(getJson(entry.name(), BaseManifest.class));
                }
            } catch (final UnreadableObjectException e) {
                problems.accept(e);
            }
        }
        return bases;
    }

    /** The bytes that {@link BaseUpload} was given. The stream fails before its end unless they are exactly those. */
    public InputStream openBase(final BaseManifest base) {
        return new BaseDownload(this, base);
    }

    /** Checks by names alone that all objects of the base are there. */
    public void requireObjects(final BaseManifest base) throws IOException {
        final Set<String> present = place.listAll(base.dataFolder()).stream().map(ObjectStore.Entry::name).collect(Collectors.toSet());
        for (int i = 0; i < base.objects(); i++) {
            if (!present.contains(base.objectName(i))) {
                throw new UnreadableObjectException(base.objectName(i), "is missing, so the base " + base.id() + " cannot be restored");
            }
        }
    }

    /** Stores the result of a verification in the branch, in place of the earlier ones. */
    public void putVerification(final Branch branch, final Verification result) throws IOException {
        final List<ObjectStore.Entry> earlier = place.listAll(Verification.folder(branch));
        putJson(Verification.folder(branch) + "/" + BaseManifest.newId(result.timeMs()), result);
        for (final ObjectStore.Entry entry : earlier) {
            place.delete(entry.name());
        }
    }

    ObjectStore place() {
        return place;
    }

    /** Returns the length of the stored object. */
    int put(final String name, final byte[] content, final int length) throws IOException {
        final byte[] object = envelope.seal(name, content, length);
        place.put(name, object);
        return object.length;
    }

    byte[] get(final String name) throws IOException {
        return unseal(name, place.get(name));
    }

    byte[] unseal(final String name, final byte[] object) throws IOException {
        return envelope.open(name, object);
    }

    void putJson(final String name, final Object document) throws IOException {
        final byte[] content = JSON.writeValueAsBytes(document);
        put(name, content, content.length);
    }

    <T> T getJson(final String name, final Class<T> type) throws IOException {
        try {
            return JSON.readValue(get(name), type);
        } catch (final JacksonException e) {
            throw Envelope.damaged(name, e.getOriginalMessage());
        }
    }

    @Override
    public void close() {
        place.close();
    }

    @Override
    public String toString() {
        return place.toString();
    }
}
