package sqltest

import "testing"

// Run runs all tests on the driver. The test binary's TestMain must call [Main]
// with the same opener, since some tests start the binary again.
func Run(t *testing.T, opener Opener) {
	// The races come first and alone: they load the disk enough by themselves.
	for _, topic := range races() {
		t.Run(topic.name, func(t *testing.T) { topic.run(t, opener) })
	}
	for _, topic := range topics() {
		t.Run(topic.name, func(t *testing.T) {
			t.Parallel()
			topic.run(t, opener)
		})
	}
}

type topic struct {
	name string
	run  func(*testing.T, Opener)
}

func races() []topic {
	return []topic{
		{"racing processes create one database", testCreationRace},
		{"one of racing processes converts an old database", testUpgrade012Race},
		{"racing processes migrate once", testMigrationRace},
		{"racing processes add the optional tables once", testTimesRace},
	}
}

func topics() []topic {
	return []topic{
		{"new files are private", testModes},
		{"wider modes stay and are reported", testWiderModes},
		{"only risky modes are reported", testToldModes},
		{"paths that can hold no database are refused", testRefusedPaths},
		{"files of other applications are refused", testForeignFiles},
		{"a name that another program has taken stays its own", testTakenNames},
		{"check finds lost leases, and its remedy works", testLostLeases},
		{"a newer schema is refused", testNewer},
		{"an upgrade under an open store is noticed", testNewerLater},
		{"a missing permission is named", testDenied},
		{"a full disk is named", testDiskFull},
		{"a read-only disk is named", testReadOnlyDisk},
		{"an empty file becomes a database", testEmptyFile},
		{"check finds damage", testDamage},
		{"check names broken rows", testBrokenRows},
		{"reading creates nothing", testReadingMakesNothing},
		{"links lead to the same database", testLinks},
		{"connections have the required settings", testSettings},
		{"deleted data is overwritten", testSecureDelete},
		{"a backup is whole while others write", testBackup},
		{"backup refuses targets that must stay", testBackupRefused},
		{"a copy that restore would refuse replaces nothing", testBackupOfDamage},
		{"a store follows a replaced file", testReplaced},
		{"a deleted log is saved, and nothing more is confirmed", testDeletedLogIsSaved},
		{"a deleted log does not overwrite later commits", testDeletedLogSparesLaterCommits},
		{"a deleted log is not saved into a copy that has replaced the database", testDeletedLogSparesACopy},
		{"a deleted log is saved whole beside a reader", testDeletedLogIsSavedBesideAReader},
		{"a commit to a deleted log has an unknown outcome", testLogDeletedDuringChange},
		{"a log that comes and goes with the database is not deleted", testLogLeavesLegitimately},
		{"restore works under open stores", testRestore},
		{"restore parks waiting entries", testRestoreOutbox},
		{"restore skips the ids that it cannot know", testRestoreSkipsIDs},
		{"restore leaves the tables of other programs alone", testRestoreBesideOtherTables},
		{"restore replaces a database that lacks a table", testRestoreOverMissingTable},
		{"restore and vacuum need no temporary folder", testWithoutTempFolder},
		{"restore works while tables are created", testRestoreWhileTablesAreMade},
		{"restore refuses what is not a backup", testRestoreRefused},
		{"restore replaces a damaged database", testRestoreDamaged},
		{"nothing cached applies to restored items with the same ids", testRestoreSameIDs},
		{"restore accepts a database of tundish 0.1.2", testRestoreOld},
		{"vacuum waits for readers", testVacuumWaits},
		{"purge leaves no trace of its items", testErasedByPurge},
		{"vacuum erases what retention removed", testErasedByVacuum},
		{"the log mode is restored", testLogMode},
		{"a migration waits for a reader", testMigrationWaitsForAReader},
		{"a deadline ends a query", testDeadlineEndsQuery},
		{"a cancelled change ends at the next row", testCancelledChange},
		{"a running process reuses its log", testLogIsReused},
		{"concurrent writers of one store reuse the log", testLogIsReusedByConcurrentWriters},
		{"only new files get small pages", testPageSizes},
		{"the writes of others are reported", testWritesAreReported},
		{"a swallowed failure does not commit", testSwallowed},
		{"short processes checkpoint the log unless they have a deadline", testLeave},
		{"every commit changes the version", testVersion},
		{"keys are looked up by an index", testKeyIndex},
		{"only a write to the outbox creates its tables", testMigration},
		{"optional tables are added at their first use", testTimesPart},
		{"each part is created alone, and other stores notice it", testPartsAreNoticed},
		{"a part that was rolled back is missing again", testPartAfterRollback},
		{"an application's table is not taken for a part", testPartLookalikes},
		{"every old schema is migrated whole", testUpgrade},
		{"a migrated schema equals a fresh one", testUpgradedSchemaIsFresh},
		{"damaged states do not stop a migration", testUpgradeDamagedStates},
		{"a migration converts more states than one batch", testUpgradeManyStates},
		{"a migration spares an application's objects", testUpgradeBesideApplication},
		{"a migration passes over a damaged item", testUpgradeDamagedItem},
		{"a migration passes over an application's collation", testUpgradeUnknownCollation},
		{"the copy of a migration is one file with the latest commits", testUpgradeCopyStandsAlone},
		{"a deadline interrupts the copy of a migration", testUpgradeCopyInterrupted},
		{"a migration refuses a name that is taken", testUpgradeClash},
		{"a migration keeps within its policy", testUpgradePolicy},
		{"only a live send stops a migration", testUpgradeLiveSend},
		{"a migration that is killed at any step is repeated", testUpgradeKilled},
		{"a migration on a full disk changes nothing", testUpgradeFullDisk},
		{"an old file in a read-only folder is read through a copy", testReadOnlyOldFile},
		{"an old file that is mounted alone is read through a copy", testMountedOldFile},
		{"backup never migrates", testBackupOfOldFile},
		{"restore migrates an old backup", testRestoreOldSchema},
		{"restore replaces an old database", testRestoreOverOldSchema},
		{"check names the damage of an old database", testCheckOfDamagedOldFile},
		{"vacuum names the copy that a migration has kept", testVacuumNamesOldCopy},
		{"an old database is converted whole", testUpgrade012},
		{"conversion counts unacked items as tundish 0.1.2 did", testUpgrade012Filters},
		{"an interrupted conversion changes nothing", testUpgrade012Cut},
		{"a conversion counts as maintenance", testUpgrade012IsMaintenance},
		{"a killed conversion leaves a sound database", testUpgrade012Killed},
		{"copies of an old database overwrite nothing", testCopies},
	}
}
