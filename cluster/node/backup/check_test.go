package backup

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wrap returns a snapshot as a cluster sends it.
func wrap(t testing.TB, snapshot []byte) *raft.Backup {
	b := append([]byte("RPPRAFTB\x01\x00\x00\x00"), make([]byte, 16)...)
	b = append(binary.LittleEndian.AppendUint64(b, uint64(len(snapshot))), snapshot...)
	sum := fsm.DigestOf(b)
	state, err := raft.ReadBackup(bytes.NewReader(append(b, sum[:]...)))
	must(t, err)
	return state
}

// draftOf returns the draft of a backup of a state.
func draftOf(t testing.TB, s *fsm.State, contents raft.Contents) *Draft {
	size, err := s.Snapshot().WriteTo(io.Discard)
	must(t, err)
	d := &Draft{header: raft.BackupHeader{StateBytes: size}}
	d.plan(s, contents)
	return d
}

func stateOf(t testing.TB, f *File) *fsm.State {
	s, err := f.decode(fsm.Records{})
	must(t, err)
	return s
}

// sample is a backup whose files are the blobs of circuits, because a blob may have any content.
type sample struct {
	file     []byte
	digest   string
	stateEnd int
	blobs    map[fsm.Digest][]byte
	starts   map[fsm.Digest]int // of the blobs in file
}

// newSample writes a backup in the manner of this release or of 0.6.0. The blobs in lost are unavailable.
func newSample(t testing.TB, released bool, blobs [][]byte, lost ...[]byte) *sample {
	s := fsm.New("test")
	fsm.SetVoters(s, 1, []fsm.NodeID{{1}})
	commands := []fsm.Command{&fsm.Finalise{Version: lastUnannouncedVersion}, &fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}}}
	for i, blob := range slices.Concat(blobs, lost) {
		commands = append(commands, &fsm.PutCircuit{
			Tenant: "acme", Name: "c" + strconv.Itoa(i), CircuitBlobs: fsm.CircuitBlobs{Fingerprint: fsm.DigestOf(blob), BodyBytes: uint64(len(blob))},
		})
	}
	for _, c := range commands {
		if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	var file bytes.Buffer
	out := &sample{blobs: map[fsm.Digest][]byte{}, starts: map[fsm.Digest]int{}}
	for _, blob := range blobs {
		out.blobs[fsm.DigestOf(blob)] = blob
	}
	d := draftOf(t, s, raft.AllFiles)
	written, err := d.write(&file, nil, func(item *Item) ([]byte, error) {
		out.starts[item.Digest] = file.Len() + recordHeadBytes
		return out.blobs[item.Digest], nil
	})
	must(t, err)
	out.file, out.digest, out.stateEnd = file.Bytes(), written.Digest.String(), int(d.header.EncodedBytes())
	if released {
		d.header.Contents = raft.Unannounced
		digest, err := d.WriteState(bytes.NewBuffer(out.file[:0]))
		must(t, err)
		out.digest = digest.String()
	}
	return out
}

func randomBlobs(sizes ...int) (blobs [][]byte) {
	random := rand.NewChaCha8([32]byte{})
	for _, size := range sizes {
		blob := make([]byte, size)
		_, _ = random.Read(blob)
		blobs = append(blobs, blob)
	}
	return blobs
}

func check(r io.Reader, o Options) (*Report, error) {
	f, err := Open(r)
	if err != nil {
		return nil, err
	}
	return f.Check(o)
}

// wantRescue checks that a damaged copy of the sample is refused, and that SkipDamaged returns exactly the blobs
// that are still in it.
func (s *sample) wantRescue(t *testing.T, how string, at int, bad []byte) {
	t.Helper()
	if _, err := check(bytes.NewReader(bad), Options{}); !fault.Is(err, fault.CodeBackup) {
		t.Fatalf("%s at %d of %d: %v, want a refusal", how, at, len(s.file), err)
	}
	r, err := check(bytes.NewReader(bad), Options{SkipDamaged: true, Digest: s.digest})
	if at < s.stateEnd {
		if !fault.Is(err, fault.CodeBackup) {
			t.Fatalf("%s at %d, in the state: %v, want a refusal", how, at, err)
		}
		return
	}
	must(t, err)
	got := map[fsm.Digest][]byte{}
	must(t, r.EachIntact(func(item *Item) (err error) {
		got[item.Digest], err = r.Read(item)
		return err
	}))
	for digest, blob := range s.blobs {
		listed := slices.ContainsFunc(r.Missing, func(i *Item) bool { return i.Digest == digest })
		if intact := bytes.Contains(bad, blob); intact != bytes.Equal(got[digest], blob) || intact == listed {
			t.Fatalf("%s at %d: the blob at %d is intact: %v; %d of its bytes came back; it is listed: %v", how, at, s.starts[digest], intact, len(got[digest]), listed)
		}
	}
}

func TestEveryCutAndEveryFlippedBit(t *testing.T) {
	for _, released := range []bool{false, true} {
		s := newSample(t, released, randomBlobs(8, 64, 44, 100)) // One flip makes a size zero, and 44 is the trailer's size.
		r, err := check(bytes.NewReader(s.file), Options{Digest: s.digest, AllProofs: true})
		if err != nil || len(r.Intact) != 4 || r.Digest.String() != s.digest {
			t.Fatalf("the whole backup: %+v, %v", r, err)
		}
		for at := range s.file {
			s.wantRescue(t, "a cut", at, s.file[:at])
			for bit := range 8 {
				bad := bytes.Clone(s.file)
				bad[at] ^= 1 << bit
				s.wantRescue(t, "a flipped bit", at, bad)
			}
		}
		s.wantRescue(t, "a further byte", len(s.file), append(bytes.Clone(s.file), 0))
	}
}

// Damage that destroys whole headers, or shifts the rest of the file, costs no record that it has not touched.
func TestSearchFindsTheNextRecord(t *testing.T) {
	s := newSample(t, false, randomBlobs(500, bufferBytes-10, 2*bufferBytes, 700, 900))
	for _, start := range s.starts {
		at := start - recordHeadBytes
		for how, bad := range map[string][]byte{
			"zeros":          slices.Concat(s.file[:at], make([]byte, 100), s.file[at+100:]),
			"junk":           slices.Concat(s.file[:at], bytes.Repeat([]byte{1, 0, 0, 0}, 25), s.file[at+100:]),
			"lost bytes":     slices.Concat(s.file[:start+9], s.file[start+300:]),
			"inserted bytes": slices.Concat(s.file[:start+9], []byte("\r"), s.file[start+9:]),
		} {
			s.wantRescue(t, how, at, bad)
		}
	}
}

// counted counts the bytes that are read at offsets.
type counted struct {
	*bytes.Reader
	bytes int64
}

func (c *counted) ReadAt(b []byte, at int64) (int, error) {
	c.bytes += int64(len(b))
	return c.Reader.ReadAt(b, at)
}

func TestFalseHeadersHaveBoundedCost(t *testing.T) {
	blob := randomBlobs(1 << 20)[0]
	s := newSample(t, false, [][]byte{blob})
	head := s.file[s.stateEnd+int(sectionHeadBytes):][:recordHeadBytes]
	bad := slices.Concat(s.file[:s.stateEnd], sectionHead(), bytes.Repeat(head, 100_000))
	file := &counted{Reader: bytes.NewReader(bad)}
	if _, err := check(file, Options{}); !fault.Is(err, fault.CodeBackup) || file.bytes > 5*MaxProofBytes {
		t.Errorf("%d bytes were read of a file of %d bytes: %v", file.bytes, len(bad), err)
	}
}

func TestCheckKeepsNoFileInMemory(t *testing.T) {
	s := newSample(t, false, randomBlobs(4<<20, 4<<20))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := check(bytes.NewReader(s.file), Options{})
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err != nil || allocated > 2<<20 {
		t.Errorf("%d bytes allocated, error %v", allocated, err)
	}
}

// An attacker can remove a record and write a matching trailer, but the printed digest then exposes the file.
func TestDigestCoversTheFilesBehindTheState(t *testing.T) {
	blobs := randomBlobs(10, 20, 30, 40)
	for available := 3; available <= 4; available++ {
		s := newSample(t, false, blobs[:available], blobs[available:]...)
		for _, digest := range []string{"", s.digest} {
			r, err := check(bytes.NewReader(s.file), Options{Digest: digest})
			if err != nil || len(r.Missing) != 4-available || r.Digest.String() != s.digest {
				t.Fatalf("%d files, digest %q: %+v, %v", available, digest, r, err)
			}
		}
		if _, err := check(bytes.NewReader(s.file), Options{AllProofs: true}); (err == nil) != (available == 4) {
			t.Errorf("%d files, of which all 4 are required: %v", available, err)
		}
		s.wantRescue(t, "a cut", len(s.file)-50, s.file[:len(s.file)-50])

		forged := newSample(t, false, blobs[:2], blobs[2:]...)
		if !bytes.Equal(forged.file[:s.stateEnd], s.file[:s.stateEnd]) {
			t.Fatal("the forgery has another state")
		}
		if _, err := check(bytes.NewReader(forged.file), Options{Digest: s.digest}); !fault.Is(err, fault.CodeBackup) {
			t.Errorf("2 of %d files: %v, want a refusal", available, err)
		}
	}
	s, other := newSample(t, false, blobs), newSample(t, false, blobs[1:])
	if r, err := check(bytes.NewReader(other.file), Options{Digest: s.digest, SkipDamaged: true}); r != nil || !fault.Is(err, fault.CodeBackup) {
		t.Errorf("another backup: %v, want a refusal", err)
	}
}

func TestRefusedOrChangedBackupYieldsNothing(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	r, _ := check(bytes.NewReader(s.file[:len(s.file)-1]), Options{})
	if _, err := (Client{}).Restore(t.Context(), r); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("restoring a refused backup: %v", err)
	}
	r, err := check(bytes.NewReader(s.file), Options{})
	must(t, err)
	s.file[s.starts[r.Intact[0].Digest]] ^= 1
	if _, err := r.Read(r.Intact[0]); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("reading a file that has changed since the check: %v", err)
	}
}

func TestBackupFromAPipe(t *testing.T) {
	s := newSample(t, false, randomBlobs(10, 20))
	r, err := check(bytes.NewBuffer(s.file), Options{Digest: s.digest})
	if err != nil || len(r.Intact) != 2 || r.Bytes != int64(len(s.file)) {
		t.Errorf("the whole backup: %+v, %v", r, err)
	}
	if _, err := check(bytes.NewBuffer(s.file[:s.stateEnd]), Options{}); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("its state alone: %v, want a refusal", err)
	}
}

// The golden state has three released jobs: the head of a history, the input of an unfinished append, and a
// job that no aggregation needs.
func TestBackupWithoutProofsKeepsWhatAggregationsNeed(t *testing.T) {
	snapshot, err := os.ReadFile("../../state/fsm/testdata/state.v5.snapshot")
	must(t, err)
	s, err := fsm.ReadSnapshot(bytes.NewReader(snapshot))
	must(t, err)
	d := draftOf(t, s, raft.NeededFiles)
	written, err := d.write(io.Discard, nil, func(*Item) ([]byte, error) { return nil, nil })
	must(t, err)
	var jobs []fsm.JobID
	var heads []string
	for _, item := range written.Omitted {
		jobs = append(jobs, item.Jobs...)
		for _, h := range item.Heads {
			heads = append(heads, h.Name)
		}
	}
	if want := []fsm.JobID{s.Histories("")[0].Head, s.LiveAggregations()[0].JobAt(1)}; !slices.Equal(jobs, want) {
		t.Errorf("the backup needs the proofs of %v, want %v", jobs, want)
	}
	if !slices.Equal(heads, []string{"größe"}) {
		t.Errorf("it lacks the heads of %q", heads)
	}
	if d.plan(s, raft.AllFiles); CountProofs(d.items) != 3 {
		t.Errorf("a backup with all proofs has %d proofs, want 3", CountProofs(d.items))
	}
}

// Only the announcement tells a backup that is cut at the end of its state from a backup without proofs.
func TestStateAlone(t *testing.T) {
	file, err := os.ReadFile("../bootstrap/testdata/recover/cluster.backup")
	must(t, err)
	for _, o := range []Options{{}, {SkipDamaged: true}} {
		if _, err := check(bytes.NewReader(file), o); !fault.Is(err, fault.CodeBackup) {
			t.Errorf("a backup without proofs passes for complete with %+v: %v", o, err)
		}
	}
	if r, err := check(bytes.NewReader(file), Options{WithoutProofs: true}); err != nil || r.LeftOut != 2 {
		t.Errorf("a released backup without proofs: %+v, %v", r, err)
	}
	if r, err := check(bytes.NewReader(file), Options{AllProofs: true}); err == nil || len(r.Missing) != 2 {
		t.Errorf("the same, if proofs are required: %+v, %v", r, err)
	}
	state, err := raft.ReadBackup(bytes.NewReader(file))
	must(t, err)
	state.Announce(raft.AllFiles)
	if r, err := check(bytes.NewReader(state.Bytes), Options{}); err == nil || len(r.Missing) != 2 {
		t.Errorf("a state that announces proofs: %+v, %v", r, err)
	}
}

func TestStateOfALaterRelease(t *testing.T) {
	state := wrap(t, binary.LittleEndian.AppendUint32([]byte("RPPSTATE"), fsm.CommandVersion+1))
	if _, err := check(bytes.NewReader(state.Bytes), Options{SkipDamaged: true}); !errors.Is(err, ErrNewer) {
		t.Errorf("got %v, want %v", err, ErrNewer)
	}
}

func TestGoldenAnnouncement(t *testing.T) {
	plain, err := os.ReadFile("../../internal/replication/raft/testdata/backup.v1")
	must(t, err)
	golden, err := os.ReadFile("testdata/announced.v1")
	must(t, err)
	state, err := raft.ReadBackup(bytes.NewReader(plain))
	must(t, err)
	if state.Announce(raft.AllFiles); !bytes.Equal(state.Bytes, golden) {
		t.Error("the format changed under its version")
	}
	if f, err := Open(bytes.NewReader(golden)); err != nil || f.Term != state.Term || f.Contents != raft.AllFiles {
		t.Errorf("the golden file reads as %+v, %v", f, err)
	}
}

func TestReplacingABackupLosesNoFile(t *testing.T) {
	blobs := randomBlobs(10, 20, 30)
	earlier := newSample(t, false, blobs)
	old, err := Open(bytes.NewReader(earlier.file))
	must(t, err)
	d := draftOf(t, stateOf(t, old), raft.AllFiles)
	d.fetch = func(context.Context, *Item) ([]byte, error) { return nil, nil }
	if why := d.WhyNotReplace(old); why != "" {
		t.Errorf("the same backup is refused, because the earlier one %s", why)
	}
	d.FillFrom(old)
	var file bytes.Buffer
	if _, err := d.Write(t.Context(), &file, nil); err != nil || !bytes.Equal(file.Bytes(), earlier.file) {
		t.Errorf("the files that the cluster has lost were not taken from the earlier backup (%v)", err)
	}
	d.Stale, old.Index = &Stale{}, 1
	if d.WhyNotReplace(old) == "" {
		t.Error("a voter's older copy may replace a later backup")
	}
}
