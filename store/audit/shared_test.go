package audit

import (
	"testing"
	"time"
)

func (n *node) copyFrom(from *node) {
	n.t.Helper()
	records, err := from.Scan(1, MaxScanCount)
	if err != nil {
		n.t.Fatal(err)
	}
	var events []Shared
	for _, r := range records {
		events = append(events, r.Share(), r.Share())
	}
	if err := n.AppendShared(events); err != nil {
		n.t.Fatal(err)
	}
}

func TestSharedEventIsRecordedOnceWithItsTime(t *testing.T) {
	first, late, empty := newNode(t), newNode(t), newNode(t)
	if _, err := first.Append(event(1)); err != nil {
		t.Fatal(err)
	}
	if err := first.AppendShared([]Shared{OfEntry(7, start.UnixMilli(), event(2)), OfEntry(8, start.UnixMilli(), event(2))}); err != nil {
		t.Fatal(err)
	}
	late.now = start.Add(time.Hour)
	empty.now = late.now
	late.append(1)
	late.copyFrom(first)
	empty.copyFrom(first)
	if err := empty.reopen(); err != nil {
		t.Fatal(err)
	}
	empty.copyFrom(late)

	for name, n := range map[string]*node{"late": late, "empty": empty} {
		records, err := n.Scan(1, MaxScanCount)
		early := 0
		for _, r := range records {
			if r.Share().AtMS == start.UnixMilli() {
				early++
			}
		}
		if err != nil || len(records) != 4 || early != 3 {
			t.Errorf("%s: %+v, %v", name, records, err)
		}
		if err := n.Verify(1, 0, func(f Fault) bool { t.Error(name, f); return true }); err != nil {
			t.Fatal(err)
		}
	}
}
