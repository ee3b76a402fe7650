package backup

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

func TestBackupWithoutProofsHasTheCircuits(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	report, err := check(bytes.NewReader(s.file), Options{})
	must(t, err)
	d := &Draft{state: wrap(t, report.file.State)}
	d.plan(report.State, raft.NeededFiles)
	if len(d.items) != 2 || totalBytes(d.items) != 30 || d.state.Contents != raft.NeededFiles {
		t.Errorf("the backup has %d files of %d bytes, and announces %d", len(d.items), totalBytes(d.items), d.state.Contents)
	}
}

// The printed digest also authenticates a backup that lacks every file. People copy it in either case, and with spaces.
func TestDigestOfABackupWithoutAnyOfItsFiles(t *testing.T) {
	s := newSample(t, false, nil, randomBlobs(10, 20)...)
	if r, err := check(bytes.NewReader(s.file), Options{Digest: " " + strings.ToUpper(s.digest) + "\n"}); err != nil || len(r.Missing) != 2 {
		t.Errorf("the report is %+v: %v", r, err)
	}
}

// A backup announces its contents, so each released proof is intact, missing or left out on purpose.
func TestReportAccountsForEveryProof(t *testing.T) {
	snapshot, err := os.ReadFile("../fsm/testdata/state.v5.snapshot")
	must(t, err)
	state, err := decodeState(snapshot)
	must(t, err)
	for contents, want := range map[raft.Contents][2]int{raft.NeededFiles: {2, 1}, raft.AllFiles: {3, 0}} {
		var file bytes.Buffer
		d := &Draft{state: wrap(t, snapshot)}
		d.plan(state, contents)
		_, err := d.write(&file, nil, func(*Item) ([]byte, error) { return nil, nil })
		must(t, err)
		r, err := check(bytes.NewReader(file.Bytes()), Options{})
		must(t, err)
		if got := [2]int{CountProofs(r.Missing), r.LeftOut}; got != want {
			t.Errorf("contents %d: %d proofs are missing and left out, want %d", contents, got, want)
		}
	}
}

func TestRefusedBackupYieldsNoFile(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	r, _ := check(bytes.NewReader(s.file[:len(s.file)-1]), Options{})
	err := r.EachIntact(func(item *Item) error {
		t.Errorf("the file %s is restored", item.Digest)
		return nil
	})
	if !fault.Is(err, fault.CodeBackup) {
		t.Errorf("the result is %v", err)
	}
}

func TestUnknownContentsAreRefused(t *testing.T) {
	var snapshot bytes.Buffer
	_, err := fsm.New("test").Freeze().WriteTo(&snapshot)
	must(t, err)
	state := wrap(t, snapshot.Bytes())
	state.Announce(raft.AllFiles + 1)
	if _, err := check(bytes.NewReader(state.Bytes), Options{SkipDamaged: true}); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("the result is %v", err)
	}
}
