// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import static io.carillon.wsrep.WriteSetLayout.HEADER_LENGTH;
import static io.carillon.wsrep.WriteSetLayout.KEY_QUESTION_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.certification.Verdict.Reason;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the random histories of {@link CertifierHistoryTest} do not reach of probes. */
final class ProbesTest {
    private static final long ROW = 2L << Integer.SIZE;
    private static final long OTHER_ROW = 5L << Integer.SIZE;
    private static final long WRITER = 1;
    private static final long READER = 2;

    private final Certifier certifier = new Certifier(new CertifierConfig(64, 1 << 20, 1 << 19, Integer.MAX_VALUE));
    private long seqno;

    @AfterEach
    void close() {
        certifier.close();
    }

    private long write(final long row) {
        assertEquals(Reason.PASSED, TestWriteSet.of(WRITER, seqno, Map.of(row, KeyType.EXCLUSIVE)).certify(certifier, ++seqno).reason);
        return seqno;
    }

    private static TestProbe probe(final long row, final long since) {
        return new TestProbe(row, since, KeyType.UPDATE, false, false);
    }

    private TestWriteSet asking(final List<TestProbe> probes) {
        return new TestWriteSet(READER, 0, seqno, Seqno.UNDEFINED, Map.of(), probes);
    }

    private Reason ask(final List<TestProbe> probes) {
        return asking(probes).certify(certifier, ++seqno).reason;
    }

    @Test
    void aQuestionHoldsWhereTheLowBitsOfSeqnosWrap() {
        seqno = 3L * (WriteSetLayout.PROBE_SEQNO_MASK + 1) - 2;
        certifier.reset(seqno);
        final long before = write(ROW);
        final long after = write(OTHER_ROW);
        assertEquals(Reason.OUTDATED, ask(List.of(probe(ROW, before - 1))));
        assertEquals(Reason.PASSED, ask(List.of(probe(ROW, before))));
        assertEquals(Reason.OUTDATED, ask(List.of(probe(OTHER_ROW, before))));
        assertEquals(Reason.PASSED, ask(List.of(probe(OTHER_ROW, after))));
    }

    @Test
    void theLastOfManyProbesIsAsked() {
        final long written = write(ROW);
        final List<TestProbe> probes = new ArrayList<>(Collections.nCopies(10_000, probe(ROW, written)));
        assertEquals(Reason.PASSED, ask(probes));
        probes.add(probe(ROW, written - 1));
        assertEquals(Reason.OUTDATED, ask(probes));
    }

    @Test
    void aNoteAsksNothingAndReachesOnlyItsOwnVerdict() {
        write(ROW);
        final TestWriteSet noting = asking(List.of(probe(ROW, 0)));
        noting.bytes.putInt(HEADER_LENGTH + KEY_QUESTION_OFFSET, WriteSetLayout.PROBE | WriteSetLayout.PROBE_IS_NOTE | WriteSetFlags.NOTES,
            LITTLE_ENDIAN);
        final Verdict verdict = noting.certify(certifier, ++seqno);
        assertEquals(Reason.PASSED, verdict.reason);
        assertEquals(WriteSetFlags.NOTES, verdict.notes);
        assertEquals(0, asking(List.of()).certify(certifier, ++seqno).notes);
    }

    /** A member that rebuilds its index may lack what the probe has asked for. */
    @Test
    void aWriteSetThatIsKnownToCommitIsNotAskedAgain() {
        write(ROW);
        assertEquals(Reason.PASSED, asking(List.of(probe(ROW, 0))).preload(certifier, ++seqno, true).reason);
    }
}
