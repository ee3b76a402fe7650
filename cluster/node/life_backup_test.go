package node

import (
	"bytes"
	"context"
	"slices"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// savedBackup is a backup with proofs.
type savedBackup struct {
	file     []byte
	digest   string
	stateEnd int
	proofs   []savedProof // in the order of the file
}

type savedProof struct {
	job        fsm.JobID
	start, end int
}

// damage is a cut at an offset, or a flipped bit there.
type damage struct {
	at  int
	bit byte // the mask; 0 for a cut
}

func (d damage) apply(file []byte) []byte {
	if d.bit == 0 {
		return file[:d.at]
	}
	bad := bytes.Clone(file)
	bad[d.at] ^= d.bit
	return bad
}

func (d damage) spares(p savedProof) bool { return d.at >= p.end || d.bit != 0 && d.at < p.start }

// saveBackup does what 'cluster backup' does without flags.
func saveBackup(ctx context.Context, operator *caller.Caller) (*savedBackup, error) {
	draft, err := backup.Client{Operator: operator, Timeout: time.Minute}.Begin(ctx)
	if err != nil {
		return nil, err
	}
	var file bytes.Buffer
	written, err := draft.Write(ctx, &file, nil)
	if err != nil {
		return nil, err
	}
	f, err := backup.Open(bytes.NewReader(file.Bytes()))
	if err != nil {
		return nil, err
	}
	b := &savedBackup{file: file.Bytes(), digest: written.Digest.String(), stateEnd: int(f.EncodedBytes())}
	const sectionHead, recordHead = 12, 36
	end := b.stateEnd + sectionHead
	for _, item := range written.Items {
		start := end + recordHead
		end = start + int(item.Bytes)
		for _, job := range item.Jobs {
			b.proofs = append(b.proofs, savedProof{job, start, end})
		}
	}
	return b, nil
}

// boundaries lists the offsets at and beside the ends of the file's parts, and one offset in each field of a header.
func (b *savedBackup) boundaries() []int {
	size := len(b.file)
	offsets := []int{0, 8, 24, 28, b.stateEnd - 1, b.stateEnd, b.stateEnd + 1, b.stateEnd + 8, size - 44, size - 40, size - 32, size - 1}
	for _, p := range b.proofs {
		offsets = append(offsets, p.start-36, p.start-35, p.start-33, p.start-32, p.start-1, p.start, p.end-1)
	}
	return offsets
}

// restoreFile does what 'cluster restore' does.
func restoreFile(ctx context.Context, operator *caller.Caller, file []byte, o backup.Options) error {
	f, err := backup.Open(bytes.NewReader(file))
	if err != nil {
		return err
	}
	report, err := f.Check(o)
	if err != nil {
		return err
	}
	_, err = backup.Client{Operator: operator, Timeout: time.Minute}.Restore(ctx, report)
	return err
}

// eraseFiles deletes files from a voter's disk, as retention does.
func (w *world) eraseFiles(voter string, digests ...artifact.Digest) {
	w.t.Helper()
	store := w.node(voter).stores.Artifacts
	var due []artifact.Info
	for _, d := range digests {
		if info, err := store.Stat(d); err == nil && store.Unpin(info) == nil {
			due = append(due, info)
		}
	}
	plans, err := store.Plans(w.now(), due)
	check(w.t, err)
	for _, plan := range plans {
		_, err := store.Execute(w.t.Context(), plan, func(artifact.Digest) bool { return false })
		check(w.t, err)
	}
	if slices.ContainsFunc(digests, func(d artifact.Digest) bool { return w.node(voter).replica.Has(fsm.Digest(d)) }) {
		w.t.Fatalf("%s still has a file that was erased", voter)
	}
}

func (b *savedBackup) digestOf(p savedProof) artifact.Digest {
	return artifact.Digest(fsm.DigestOf(b.file[p.start:p.end]))
}

// damagedBackup restores a damaged backup, first without and then with the option that skips damaged proofs. Before the
// second attempt, every voter loses the proofs that the damage has spared.
func (s *story) damagedBackup() {
	s.fetchProofs()
	operator, err := s.person(s.admin)
	check(s.t, err)
	defer operator.Close()
	saved, err := saveBackup(s.ctx, operator)
	check(s.t, err)
	d := damage{at: s.random.IntN(len(saved.file))}
	if boundary := pick(s, saved.boundaries()); s.chance(2) {
		d.at = boundary
	}
	if s.chance(2) {
		d.bit = 1 << s.random.IntN(8)
	}
	bad := d.apply(saved.file)

	if err := restoreFile(s.ctx, operator, bad, backup.Options{}); !fault.Is(err, fault.CodeBackup) {
		s.fail("backup: damage %+v: %v, want a refusal", d, err)
	}
	s.audit["cluster.restore"] += 0 // judge then counts the restores even if there is none.
	skipping := backup.Options{Digest: saved.digest, SkipDamaged: true}
	if d.at < saved.stateEnd {
		if err := restoreFile(s.ctx, operator, bad, skipping); !fault.Is(err, fault.CodeBackup) {
			s.fail("backup: damage %+v in the state: %v, want a refusal", d, err)
		}
		return
	}
	s.settled()
	for _, p := range saved.proofs {
		for _, voter := range s.running() {
			if d.spares(p) {
				s.eraseFiles(voter, saved.digestOf(p))
			}
		}
	}
	if err := restoreFile(s.ctx, operator, bad, skipping); err != nil {
		s.fail("backup: damage %+v: %v", d, err)
	}
	s.audit["cluster.restore"]++
	s.fetchProofs()
}
