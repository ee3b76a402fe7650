package backup

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// lastUnannouncedVersion is the log version of 0.6.0, the last release whose backups do not announce their contents.
const lastUnannouncedVersion = 8

// Options say what the check of a backup requires.
type Options struct {
	// Digest, unless it is empty, is the hexadecimal digest that was printed when the backup was taken.
	Digest string
	// AllProofs requires every file that the state refers to, even if the backup was written without it.
	AllProofs bool
	// WithoutProofs accepts a backup from which released proofs were left out on purpose.
	WithoutProofs bool
	// SkipDamaged accepts a backup in which only the state is certain to be intact.
	SkipDamaged bool

	Progress Progress // may be nil
}

// Progress is told how many bytes of an activity, such as "checking", are done. total is 0 if it is unknown.
type Progress func(activity string, done, total int64)

func (p Progress) tell(activity string, done, total int64) {
	if p != nil {
		p(activity, done, total)
	}
}

// Report is the result of checking a whole backup.
type Report struct {
	State  *fsm.State
	Digest fsm.Digest // as printed when the backup was taken
	Bytes  int64      // the size of the file

	Intact []*Item
	// Missing are the items that belong in the backup, but are damaged or absent. If Damage is empty, they were
	// unavailable when the backup was taken.
	Missing []*Item
	// LeftOut counts the proofs that are absent because the backup was taken without them.
	LeftOut int
	Damage  []Damage // the first damaged places

	file     *File
	progress Progress
	refusal  error
}

// Check reads the whole backup, and returns an error unless it satisfies the options. If the state is intact and is
// the expected state, Check also returns a report, which then says what is wrong.
func (f *File) Check(o Options) (*Report, error) {
	if f.Contents > raft.AllFiles {
		return nil, damaged("the header announces the unknown contents %d", f.Contents)
	}
	if err := checkDigestForm(o.Digest); err != nil {
		return nil, err
	}
	state, err := f.decode(fsm.Records{})
	if err != nil {
		return nil, err
	}
	if err := fsm.CheckDecoded(state, fsm.Records{}); err != nil {
		return nil, damaged("the state is inconsistent: %w", err)
	}
	v := inventoryOf(state)
	omitted, expected := matchDigest(o.Digest, f.digest, len(v.wanted(f.Contents)))
	if o.Digest != "" && !expected {
		refusal := fault.New(fault.CodeBackup, "this is not the expected backup: --digest is %s, but the digest of the file's state is %s", o.Digest, f.digest)
		refusal.Remedy = "use the file for which 'rpp-node cluster backup' printed that digest"
		return nil, refusal
	}
	if err := f.drain(); err != nil {
		return nil, err
	}
	r := &Report{State: state, Bytes: f.EncodedBytes() + f.section.Size(), file: f, progress: o.Progress}
	r.Damage, err = f.findItems(v, state.LogVersion(), o.Progress)
	if err != nil {
		return nil, err
	}
	r.Intact = v.filter(func(i *Item) bool { return i.intact })
	r.Missing = v.absent(r.contents(o))
	r.LeftOut = CountProofs(v.items) - CountProofs(r.Intact) - CountProofs(r.Missing)
	if f.Contents != raft.Unannounced && len(r.Damage) == 0 {
		if absent := len(v.absent(f.Contents)); o.Digest == "" {
			omitted = absent
		} else if absent > omitted {
			r.Damage = []Damage{{r.Bytes, "files were removed after the digest was printed"}}
		}
	}
	r.Digest = digestOf(f.digest, omitted)
	r.refusal = r.judge(o)
	return r, r.refusal
}

// findItems marks the items that the file has intact, and returns the damaged places.
func (f *File) findItems(v *inventory, version uint32, progress Progress) ([]Damage, error) {
	start := f.EncodedBytes()
	if f.HasProofs {
		return scan(f.section, start, v.byDigest, func(done int64) { progress.tell("checking", done, f.section.Size()) })
	}
	switch {
	case f.Contents != raft.Unannounced:
		return []Damage{{start, "the file is truncated at the end of the state"}}, nil
	case version <= lastUnannouncedVersion && len(v.wanted(raft.NeededFiles)) > 0:
		return []Damage{{start, "no circuits or needed proofs follow the state: the file is truncated, or a program older than the cluster wrote it"}}, nil
	}
	return nil, nil
}

// contents returns what the backup should contain. A backup that announces nothing was taken with all proofs if it has
// a proof that it does not need, and may have been if it is damaged.
func (r *Report) contents(o Options) raft.Contents {
	switch {
	case o.AllProofs:
	case r.file.Contents != raft.Unannounced:
		return r.file.Contents
	case len(r.Damage) == 0 && !slices.ContainsFunc(r.Intact, func(i *Item) bool { return !i.needed }):
		return raft.NeededFiles
	}
	return raft.AllFiles
}

func (r *Report) judge(o Options) error {
	var problem string
	switch {
	case r.LeftOut > 0 && !o.WithoutProofs && (len(r.Damage) == 0 || o.SkipDamaged):
		refusal := fault.New(fault.CodeBackup, "the backup is incomplete: it was made without proofs, and lacks %d of them", r.LeftOut)
		refusal.Remedy = "use a backup that has the proofs, or add --without-proofs to accept this one"
		return refusal
	case o.SkipDamaged:
		return nil
	case len(r.Damage) > 0:
		problem = fmt.Sprintf("the backup is damaged at offset %d: %s", r.Damage[0].Offset, r.Damage[0].Problem)
	case o.AllProofs && len(r.Missing) > 0:
		problem = "the backup is incomplete"
	default:
		return nil
	}
	refusal := fault.New(fault.CodeBackup, "%s (%d of its %d proofs and circuit files are intact)", problem, len(r.Intact), len(r.Intact)+len(r.Missing))
	refusal.Remedy = "use another copy or an earlier backup, or restore or recover with --skip-damaged, which uses the state and the intact files"
	return refusal
}

// digestOf returns the digest that is printed for a backup. The state names every other file by its digest, so the
// digest of the state covers them too. If files were unavailable, the digest also covers their number, so that nobody
// can remove further files unnoticed.
func digestOf(state fsm.Digest, omitted int) fsm.Digest {
	if omitted == 0 {
		return state
	}
	return fsm.DigestOf(binary.LittleEndian.AppendUint64(state[:], uint64(omitted)))
}

// checkDigestForm refuses a digest that no backup can have. An abbreviation is too short to detect tampering.
func checkDigestForm(printed string) error {
	const digits = 2 * len(fsm.Digest{})
	trimmed := strings.TrimSpace(printed)
	if _, err := hex.DecodeString(trimmed); printed == "" || err == nil && len(trimmed) == digits {
		return nil
	}
	refusal := fault.New(fault.CodeBackup, "--digest must have all %d hexadecimal digits, but %.80q has %d characters", digits, trimmed, len(trimmed))
	refusal.Remedy = "give the whole digest that 'rpp-node cluster backup' printed"
	return refusal
}

// matchDigest finds the number of omitted files, up to most, for which a state has the printed digest. It needs only
// the state, so it also authenticates a damaged backup.
func matchDigest(printed string, state fsm.Digest, most int) (omitted int, ok bool) {
	printed = strings.ToLower(strings.TrimSpace(printed))
	for ; printed != "" && omitted <= most; omitted++ {
		if digestOf(state, omitted).String() == printed {
			return omitted, true
		}
	}
	return 0, false
}

// EachIntact calls restore for each intact item, and shows the progress. It fails if the check has refused the backup.
func (r *Report) EachIntact(restore func(*Item) error) error {
	if r.refusal != nil {
		return r.refusal
	}
	done, total := int64(0), totalBytes(r.Intact)
	for _, item := range r.Intact {
		r.progress.tell("restoring", done, total)
		if err := restore(item); err != nil {
			return err
		}
		done += item.Bytes
	}
	return nil
}

// IntactProofs returns the intact proof of each job that has one.
func (r *Report) IntactProofs() map[fsm.JobID]*Item {
	proofs := map[fsm.JobID]*Item{}
	for _, item := range r.Intact {
		for _, id := range item.Jobs {
			proofs[id] = item
		}
	}
	return proofs
}

// Read returns the bytes of an intact item.
func (r *Report) Read(item *Item) ([]byte, error) {
	b := make([]byte, item.Bytes)
	if n, err := r.file.section.ReadAt(b, item.offset); n < len(b) {
		return nil, damaged("reading the file with digest %s again: %w", item.Digest, err)
	}
	if fsm.DigestOf(b) != item.Digest {
		return nil, damaged("the file with digest %s has changed since it was checked", item.Digest)
	}
	return b, nil
}
