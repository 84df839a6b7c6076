// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** One check. */
public interface Examination {
    /** All checks, in the order in which they run. */
    static List<Examination> all() {
        return List.of(new GaleraMoveCheck(), new ServerSettingsCheck(), new OptionSyntaxCheck(), new ProviderOptionsCheck(),
            new ConfigurationFilesCheck(), new SnapshotToolsCheck(), new HostNameCheck(), new PortCheck(), new DiskCheck(),
            new ClockCheck(), new CertificateCheck(), new HttpAccessCheck(), new AppArmorCheck(), new VersionCheck(), new ProtectionCheck(),
            new TableKindCheck(), new EndpointAccountsCheck(), new ReplicaCheck(), new NodeDifferenceCheck(), new BackupCheck(),
            new ExposureCheck(), new RunningNodeCheck());
    }

    /** The checks for a configuration that is not written yet, on a machine that is no node yet. */
    static List<Examination> beforeSetup() {
        return List.of(new ServerSettingsCheck(), new ProviderOptionsCheck(), new ConfigurationFilesCheck(), new SnapshotToolsCheck(),
            new HostNameCheck(), new DiskCheck(), new AppArmorCheck(), new VersionCheck(), new ProtectionCheck(), new TableKindCheck());
    }

    /** In a word or two. */
    String subject();

    void run(ExaminedMachine machine, Advice advice) throws IOException, SQLException;
}
