package backup

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

func TestBackupWithoutProofsHasTheCircuits(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	report, err := check(bytes.NewReader(s.file), Options{})
	must(t, err)
	d := draftOf(t, report.State, raft.NeededFiles)
	if len(d.items) != 2 || totalBytes(d.items) != 30 || d.header.Contents != raft.NeededFiles {
		t.Errorf("the backup has %d files of %d bytes, and announces %d", len(d.items), totalBytes(d.items), d.header.Contents)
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
	snapshot, err := os.ReadFile("../../state/fsm/testdata/state.v5.snapshot")
	must(t, err)
	state, err := fsm.ReadSnapshot(bytes.NewReader(snapshot))
	must(t, err)
	for contents, want := range map[raft.Contents][2]int{raft.NeededFiles: {2, 1}, raft.AllFiles: {3, 0}} {
		var file bytes.Buffer
		d := draftOf(t, state, contents)
		_, err := d.write(&file, nil, func(*Item) ([]byte, error) { return nil, nil })
		must(t, err)
		r, err := check(bytes.NewReader(file.Bytes()), Options{WithoutProofs: true})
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
	_, err := fsm.New("test").Snapshot().WriteTo(&snapshot)
	must(t, err)
	state := wrap(t, snapshot.Bytes())
	state.Announce(raft.AllFiles + 1)
	if _, err := check(bytes.NewReader(state.Bytes), Options{SkipDamaged: true}); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("the result is %v", err)
	}
}

// newSampleOfProofs returns a backup of released jobs that no aggregation needs. Further jobs make the state longer than one message.
// Each command is a second later than the one before.
func newSampleOfProofs(t *testing.T, proofs [][]byte) *sample {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	spki := fsm.SPKI(key.Public().(ed25519.PublicKey))
	s, voter, variant := fsm.New("test"), fsm.NodeIDOf(spki), fsm.VariantID{Family: "f", Variant: "v", Profile: "p", Hash: "h"}
	fsm.SetVoters(s, 1, []fsm.NodeID{voter})
	commands := []fsm.Command{&fsm.PutMember{NodeID: voter, Name: "voter", Role: fsm.RoleVoter, PublicKey: spki}}
	out := &sample{blobs: map[fsm.Digest][]byte{}}
	for i := range chunkBytes/fsm.MaxSpecBytes + 1 {
		spec := bytes.Repeat([]byte{byte(i)}, fsm.MaxSpecBytes)
		commands = append(commands, &fsm.SubmitJob{
			Tenant: "acme", IdempotencyKey: strconv.Itoa(i), Statement: fsm.Statement{Spec: spec, VariantID: variant, WitnessDigest: fsm.Digest{1}, WitnessBytes: 1},
		})
		if i < len(proofs) {
			job, d := fsm.JobIDOf(spec), fsm.DigestOf(proofs[i])
			receipt := fsm.SignReceipt(key, voter, fsm.ReceiptClaim{Cluster: "test", Job: job, Spec: fsm.Digest(job), Proof: d, Build: "build"})
			commands = append(commands, &fsm.ReleaseJob{Job: job, ProofDigest: d, ProofBytes: uint64(len(proofs[i])), Assembler: voter, Receipts: []fsm.Receipt{receipt}})
			out.blobs[d] = proofs[i]
		}
	}
	for i, c := range commands {
		c.CommandHeader().NowMS = int64(i+1) * 1000
		if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	var file bytes.Buffer
	d := draftOf(t, s, raft.AllFiles)
	_, err := d.write(&file, nil, func(item *Item) ([]byte, error) { return out.blobs[item.Digest], nil })
	must(t, err)
	out.file, out.stateEnd = file.Bytes(), int(d.header.EncodedBytes())
	return out
}

// A backup of an earlier release announces nothing. If it has any proof or any damage, it may have been taken with all proofs.
func TestUnannouncedBackupListsTheProofsThatItShouldHave(t *testing.T) {
	proofs := randomBlobs(10, 20)
	s := newSampleOfProofs(t, proofs)
	state, err := raft.ReadBackup(bytes.NewReader(s.file))
	must(t, err)
	state.Announce(raft.Unannounced)
	var section bytes.Buffer
	w, err := NewWriter(&section)
	must(t, err)
	must(t, errors.Join(w.Add(proofs[0]), w.Close()))
	for name, c := range map[string]struct {
		rest                     []byte
		intact, missing, leftOut int
	}{
		"no proofs":         {nil, 0, 0, 2},
		"one proof":         {section.Bytes(), 1, 1, 0},
		"a truncated proof": {section.Bytes()[:20], 0, 2, 0},
	} {
		r, err := check(bytes.NewReader(slices.Concat(state.Bytes, c.rest)), Options{SkipDamaged: true, WithoutProofs: true})
		if err != nil || len(r.Intact) != c.intact || len(r.Missing) != c.missing || r.LeftOut != c.leftOut {
			t.Errorf("%s: the report is %+v: %v", name, r, err)
		}
	}
}
