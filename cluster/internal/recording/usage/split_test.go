package usage

import (
	"bytes"
	"testing"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
	"rpp-node/store"
)

// A group that only pools its memory is slower than a whole proof, and its job still has a line.
func TestJobOfAGroupIsRecorded(t *testing.T) {
	r := newRig()
	for _, w := range []scheduler.WorkerID{"a", "b"} {
		r.after(0, scheduler.WorkerJoined{Worker: w, Devices: []scheduler.Device{{ID: scheduler.DeviceID(w + "/0"), Threads: 1, MemoryBytes: 100}}})
	}
	splitProfile := costmodel.SplitProfile{Blocks: 2, BlockBytes: 100, WireBytes: 1 << 30}
	r.prove(r.after(0, scheduler.JobAccepted{Job: scheduler.Job{
		ID: [32]byte{1}, RateKey: "registered/koalabear/keccak", Cells: 1e6, MemoryBytes: 200, SplitProfile: splitProfile, DevicesMax: 3, InputBytes: 7, Accepted: r.now,
	}})[0].(scheduler.Grant), 1000)
	jobs, _ := r.taken()
	if len(jobs) != 1 || jobs[0].Split != (load.Split{Profile: load.RecordedSplitProfile(splitProfile), WorkersMax: 3, StoredBytes: 7}) {
		t.Fatalf("%+v", jobs)
	}
	if _, err := (load.Line{Job: &jobs[0]}).Encode(); err != nil {
		t.Error(err)
	}
}

func TestStoreServesBothForms(t *testing.T) {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 18})
	must(err)
	defer db.Close()
	var lines []load.Line
	want := map[bool][]byte{}
	for i := range 4 {
		l := load.Line{Job: &load.Job{AtMS: 5, Key: "k", Class: "state", Cells: 1, Split: load.Split{WorkersMax: i}}}
		full, _ := l.Encode()
		basic, _ := l.Basic().Encode()
		lines, want[true], want[false] = append(lines, l), append(want[true], full...), append(want[false], basic...)
	}
	must(Store{db}.Put(lines))
	for splits, want := range want {
		for _, size := range []int{1, 1 << 20} {
			var got []byte
			must(Store{db}.Read(0, 9, splits, size, func(lines []byte) error { got = append(got, lines...); return nil }))
			if !bytes.Equal(got, want) {
				t.Errorf("splits %v, size %d:\n%s", splits, size, got)
			}
		}
	}
	var earlier []byte // what version 0.3.0 serves
	must(db.Scan(keyAt(0), keyAt(9), func(key, line []byte) error {
		if bytes.HasSuffix(key, checksum(line)) {
			earlier = append(earlier, line...)
		}
		return nil
	}))
	if !bytes.Equal(earlier, want[false]) {
		t.Errorf("after a downgrade:\n%s", earlier)
	}
}
