package audit

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

// prune deletes the records that are older than a day.
func (n *node) prune(keep uint64) bool {
	n.t.Helper()
	deleted, err := n.Prune(n.now.Add(-24*time.Hour), keep, Event{Actor: "node"})
	if err != nil {
		n.t.Fatal(err)
	}
	return deleted
}

func (n *node) faultKinds() (kinds []FaultKind) {
	n.t.Helper()
	if err := n.Verify(1, 0, func(f Fault) bool { kinds = append(kinds, f.Kind); return true }); err != nil {
		n.t.Fatal(err)
	}
	return kinds
}

func (n *node) erase(key []byte) {
	n.t.Helper()
	batch := n.db.NewBatch()
	batch.Delete(key)
	if err := batch.Commit(true); err != nil {
		n.t.Fatal(err)
	}
}

// aged returns a log with ten old records and five new records.
func aged(t *testing.T) *node {
	n := newNode(t)
	n.append(10)
	n.now = n.now.Add(48 * time.Hour)
	n.append(5)
	return n
}

func TestPruneKeepsTheChain(t *testing.T) {
	n := aged(t)
	if !n.prune(7) || n.First() != 7 {
		t.Fatalf("the log begins with record %d, although record 7 is anchored", n.First())
	}
	if !n.prune(15) || n.prune(15) {
		t.Fatal("the expired records were not deleted at once")
	}
	if err := n.reopen(); err != nil {
		t.Fatal(err)
	}
	records, err := n.Scan(1, 100)
	if err != nil || len(records) != 7 || records[0].Sequence != 11 {
		t.Fatalf("the log has %v (%v)", records, err)
	}
	if d, _ := records[6].Deletion(); d.Through != (Head{10, records[0].Previous}) {
		t.Errorf("the log records the deletion %v", d)
	}
	if _, err := n.read(10); err == nil {
		t.Error("record 10 is still stored")
	}
	var export bytes.Buffer
	if err := n.Export(&export, 0, 0); err != nil {
		t.Fatal(err)
	}
	head, err := VerifyExport(&export, func(f Fault) bool { t.Error(f); return true })
	if kinds := n.faultKinds(); err != nil || head != n.Head() || kinds != nil {
		t.Errorf("the export ends at %v (%v), and the log has the faults %v", head, err, kinds)
	}
}

func TestPruneExcusesNoOtherDeletion(t *testing.T) {
	for name, key := range map[string][]byte{"the next record": recordKey(11), "the record of the deletion": recordKey(16)} {
		n := aged(t)
		n.prune(15)
		n.append(1)
		n.erase(key)
		if err := n.reopen(); err != nil {
			t.Fatal(err)
		}
		if kinds := n.faultKinds(); !slices.Contains(kinds, Missing) {
			t.Errorf("without %s, the log has the faults %v", name, kinds)
		}
	}
}

func TestPruneRecordsThatItDeletesDamage(t *testing.T) {
	n := aged(t)
	n.erase(recordKey(3))
	n.prune(15)
	if r, err := n.read(16); r.value(detailUnreadable) != "1" || n.faultKinds() != nil {
		t.Errorf("the deletion is recorded as %v (%v), and the log has the faults %v", r, err, n.faultKinds())
	}
}

func TestPrunedEventsAreNotCopiedBack(t *testing.T) {
	other, n := aged(t), newNode(t)
	n.now = other.now
	n.copyFrom(other)
	n.prune(15)
	if err := n.reopen(); err != nil {
		t.Fatal(err)
	}
	other.append(1)
	n.copyFrom(other)
	if first, last := n.First(), n.Head().Sequence; first != 11 || last != 17 {
		t.Errorf("the log has the records %d to %d, want five old copies, the deletion and one new copy", first, last)
	}
	ids := 0
	if err := n.db.Scan(sharedKey(Digest{}), copiedKey([32]byte{}), func(_, _ []byte) error { ids++; return nil }); err != nil || ids != 6 {
		t.Errorf("%d IDs are stored for 6 copies (%v)", ids, err)
	}
}

func TestClockThatWasAheadSuppressesNoEvent(t *testing.T) {
	n := newNode(t)
	n.now = start.AddDate(1, 0, 0)
	n.append(2)
	n.now = n.now.Add(48 * time.Hour)
	n.prune(2)
	n.now = start
	if err := n.AppendShared([]Shared{OfEntry(1, start.UnixMilli(), event(1))}); err != nil || n.Head().Sequence != 4 {
		t.Errorf("the log ends at record %d (%v)", n.Head().Sequence, err)
	}
}

func TestGoldenDeletionAndWaiver(t *testing.T) {
	n := aged(t)
	n.prune(15)
	var export bytes.Buffer
	if err := n.Export(&export, 16, 16); err != nil {
		t.Fatal(err)
	}
	golden(t, "prune.v1.json", export.Bytes())
	waiver := Waiver(n.Head())
	golden(t, "waiver.v1.bin", waiver.encode())
	if !waiver.IsWaiver() || n.Head().IsWaiver() {
		t.Error("a waiver cannot be told from a head")
	}
}

func TestPruneKeepsARecordOfExactlyTheAgeAndTheNewestRecord(t *testing.T) {
	n := aged(t)
	fifth, err := n.read(5)
	if err != nil {
		t.Fatal(err)
	}
	n.now = time.UnixMilli(fifth.AtMS).Add(24 * time.Hour)
	if !n.prune(15) || n.First() != 5 {
		t.Errorf("the log begins with record %d, want 5", n.First())
	}
	n.now = n.now.AddDate(1, 0, 0)
	if !n.prune(1000) || n.First() != 16 {
		t.Errorf("the log begins with record %d, want 16", n.First())
	}
}

// A record that announces a deletion excuses missing records, so nothing else may pass for it.
func TestOnlyTheLogsOwnRecordAnnouncesADeletion(t *testing.T) {
	n := aged(t)
	n.prune(15)
	announcement, err := n.read(16)
	if _, ok := announcement.Deletion(); err != nil || !ok {
		t.Fatalf("record 16 announces no deletion: %v", err)
	}
	set := func(key, value string) func(*Record) {
		return func(r *Record) { r.Event = r.without(key).with(key, value) }
	}
	for name, change := range map[string]func(*Record){
		"another action":           func(r *Record) { r.Action = "key.rotate" },
		"a copy from another log":  set(detailOriginal, Digest{1}.String()),
		"the deletion of itself":   set(detailThrough, "16"),
		"a sequence that is wrong": set(detailThrough, "ten"),
		"a short digest":           set(detailDigest, "00"),
	} {
		r := announcement
		change(&r)
		if d, ok := r.Deletion(); ok {
			t.Errorf("%s announces %v", name, d)
		}
	}
}

func TestDeletionCoversOnlyOldEventsUpToItsTime(t *testing.T) {
	const untilMS = 10 * recentMS
	deletion := Deletion{Head{Sequence: 1}, untilMS}
	for _, c := range []struct {
		Deletion
		atMS, ageMS int64
		want        bool
	}{
		{deletion, untilMS + skewMS, recentMS + 1, true},
		{deletion, untilMS + skewMS + 1, recentMS + 1, false},
		{deletion, untilMS, recentMS, false},
		{Deletion{}, 0, recentMS + 1, false},
	} {
		if got := c.covers(Shared{AtMS: c.atMS}, time.UnixMilli(c.atMS+c.ageMS)); got != c.want {
			t.Errorf("%+v: covered: %t", c, got)
		}
	}
}
