package bootstrap

import (
	"errors"
	"fmt"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// survivors are the stopped voters whose files a recovery uses. Witnesses come only from here, so that they never lie
// unencrypted in a backup.
type survivors []*backup.Stopped

func (r *Recovery) openSurvivors() (list survivors, _ error) {
	for _, dir := range r.Survivors {
		v, err := backup.OpenStopped(r.Disk, dir)
		if err == nil {
			list = append(list, v)
			if v.Cluster != r.Cluster || len(v.Roots) > 0 && !r.Root.Continues(v.Roots) {
				refusal := fault.New(fault.CodeWrongCluster, "the voter belongs to another cluster than the root CA")
				refusal.Remedy = "name the data directory of one of this cluster's voters"
				err = refusal
			}
		}
		if err != nil {
			list.close()
			return nil, fmt.Errorf("survivor %s: %w", dir, err)
		}
	}
	return list, nil
}

func (list survivors) close() {
	for _, v := range list {
		_ = v.Close() // Nothing was written.
	}
}

// LaterSurvivor is a survivor with jobs or proofs that the recovered cluster lacks, because its backup is older.
type LaterSurvivor struct {
	Dir string
	backup.Loss
}

func (v LaterSurvivor) refusal() error {
	refusal := fault.New(fault.CodeBackup, "the survivor %s is newer than the backup, so the recovery would lose some of its data (jobs: %d, proofs: %d, registered circuits: %d)",
		v.Dir, v.Jobs, v.Proofs, v.Circuits)
	refusal.Remedy = "write that voter's copy with 'rpp-node cluster backup --stale' and recover from it, or add --discard-later to accept the loss"
	return refusal
}

// inspect reports the survivors that have more than the backup, and those that cannot be read completely.
func (list survivors) inspect(out *Recovered) {
	for _, v := range list {
		beyond, err := v.Beyond(out.Backup)
		if beyond != (backup.Loss{}) {
			out.Later = append(out.Later, LaterSurvivor{Dir: v.Dir(), Loss: beyond})
		}
		if err = errors.Join(v.Unreadable, err); err != nil {
			out.Unreadable = append(out.Unreadable, fmt.Errorf("voter %s: %w", v.Name, err))
		}
	}
}

// storedKinds omits the keys, which are derived again. A circuit is stored as secretly as a witness.
var storedKinds = map[fsm.ArtifactKind]artifact.Kind{
	fsm.WitnessArtifact: artifact.Witness, fsm.CircuitArtifact: artifact.Witness, fsm.ProofArtifact: artifact.Proof,
}

// supply copies the files that a state refers to and that are not stored yet, and adds them to stored.
func (list survivors) supply(s *fsm.State, to *artifact.Store, stored map[fsm.Digest]artifact.Kind, progress backup.Progress) (err error) {
	var copied int64
	s.References(func(kind fsm.ArtifactKind, d fsm.Digest) {
		if err != nil || storedKinds[kind] == 0 || stored[d] != 0 {
			return
		}
		var b []byte
		b, err = list.file(d)
		if b == nil {
			return
		}
		defer clear(b)
		stored[d] = storedKinds[kind]
		err = to.PutChecked(stored[d], artifact.Digest(d), b)
		copied += int64(len(b))
		if progress != nil {
			progress("completing", copied, 0)
		}
	})
	return err
}

// file returns no bytes if no survivor has an intact copy.
func (list survivors) file(d fsm.Digest) ([]byte, error) {
	for _, v := range list {
		if b, err := v.File(d); b != nil || err != nil {
			return b, err
		}
	}
	return nil, nil
}
