// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.service.process.ShellWord;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Whether a profile that confines the server has Carillon's rules. */
final class AppArmorCheck implements Examination {
    private static final Path ENABLED = Path.of("/sys/module/apparmor/parameters/enabled");
    private static final Path PROFILES = Path.of("/etc/apparmor.d");
    private static final String RULES = "abstractions/carillon";

    @Override
    public String subject() {
        return "AppArmor";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        if (!Files.isReadable(ENABLED) || !Files.readString(ENABLED).startsWith("Y")) {
            return;
        }
        final String name = machine.configuration().isMySql() ? "usr.sbin.mysqld" : "mariadbd";
        final Path profile = PROFILES.resolve(name);
        final Path local = PROFILES.resolve("local").resolve(name);
        final String rules = rules(profile);
        final boolean confines = rules.contains("{") && !rules.contains("complain")
            && !Files.exists(PROFILES.resolve("disable").resolve(name), LinkOption.NOFOLLOW_LINKS);
        if (confines && !(rules + rules(local)).contains(RULES)) {
            advice.error("The AppArmor profile " + profile + " confines the server, and lacks Carillon's rules. The server could not start"
                + " its sidecar.", "Add the rules, and reload the profile:",
                "echo 'include <" + RULES + ">' >>" + local + " && apparmor_parser -r " + profile);
        } else if (confines && !machine.configuration().stateDirectory().toString().matches("/var/lib/(carillon|mysql|mariadb).*")
            && rules(PROFILES.resolve("local/carillon")).isBlank()) {
            final Path state = machine.configuration().stateDirectory();
            advice.error("AppArmor confines the server, and no rule allows " + state + ". The node could not keep its log there.",
                "Allow that directory, and reload the profile:", "echo " + ShellWord.of('"' + state.toString() + "/{,**}\" rwk,") + " >>"
                    + PROFILES.resolve("local/carillon") + " && apparmor_parser -r " + profile);
        }
    }

    /** Without comments; {@code #include} is none. */
    private static String rules(final Path file) throws IOException {
        return !Files.exists(file) ? "" : SavedText.read(file).replaceAll("(?m)#(?!include).*$", "");
    }
}
