// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MbstreamFilesTest {
    private static final String DEFINITION = "shop/t.frm\t" + FileCatalog.valueOf("t.frm", new byte[] {'1'});
    private static final String TABLESPACE = "shop/t.ibd\trows";

    private final MbstreamFiles files = new MbstreamFiles();

    private void send(final String path, final String content) {
        files.write(path, content.getBytes(StandardCharsets.UTF_8));
        files.end(path);
    }

    private void sendCatalog(final String... lines) {
        send("./" + FileCatalog.STORED_AS, "carillon catalog 1 at 7\nthe events\t0:0\n" + String.join("\n", lines) + "\n");
    }

    private String difference() {
        return assertThrows(CopyDiffersException.class, files::requireEqualToSource).getMessage();
    }

    @Test
    void followsWhatDdlHasDoneDuringTheCopy() {
        for (final String path : new String[] {"ibdata1", "shop/a.ibd", "shop/b.ibd", "shop/gone.ibd", "shop/m#P#p0.MAD", "shop/x.MAI"}) {
            send(path, "rows");
        }
        sendCatalog(DEFINITION, TABLESPACE, "shop/a.ibd\trows", "shop/b.ibd\trows", "shop/y.MAI\trows", "shop/orphan.ibd\toptional");
        send("./shop/t.frm", "1");
        send("./shop/#sql-alter-1.frm", "2");
        send("./empty/db.opt", "");
        send("shop/a.ren", "shop/b");
        send("shop/b.ren", "shop/a");
        send("shop/gone.del", "");
        send("shop/t.new", "rows");
        files.remove("./shop/m#P#*");
        files.rename("./shop/x.MAI", "./shop/y.MAI");
        assertDoesNotThrow(files::requireEqualToSource);
    }

    @Test
    void findsADatabaseThatIsRemovedAfterItsTablesWereSent() {
        sendCatalog(DEFINITION, TABLESPACE);
        send("./shop/t.frm", "1");
        send("shop/t.new", "rows");
        files.remove("./shop");
        assertEquals("it lacks shop/t.frm, which is the first of 2 differences", difference());
    }

    @Test
    void findsAnotherDefinition() {
        sendCatalog(DEFINITION);
        send("./shop/t.frm", "2");
        assertEquals("it differs in shop/t.frm", difference());
    }

    @Test
    void findsATablespaceThatIsLeftOver() {
        sendCatalog(DEFINITION);
        send("./shop/t.frm", "1");
        send("shop/dropped.ibd", "rows");
        assertEquals("it has the additional shop/dropped.ibd", difference());
    }

    @Test
    void findsAFileThatIsSentTwice() {
        sendCatalog(DEFINITION);
        send("./shop/t.frm", "1");
        send("./shop/t.frm", "1");
        assertEquals("it has shop/t.frm twice, so it cannot be unpacked", difference());
    }

    @Test
    void findsARenameThatCannotBePrepared() {
        sendCatalog(TABLESPACE);
        send("shop/former.ren", "shop/t");
        assertEquals("it renames shop/former.ibd and lacks that file, so it cannot be prepared", difference());
    }

    @Test
    void needsTheCatalog() {
        assertEquals("it lacks the catalog of its node", difference());
    }
}
