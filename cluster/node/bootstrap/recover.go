package bootstrap

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/store"
	"rpp-node/store/artifact"
	"rpp-node/store/raftlog"
)

// Recovery describes how to recover a cluster that has lost a majority of its voters.
type Recovery struct {
	Founding              // describes the new first voter; the cluster's ID comes from Root
	Root     *identity.CA // with its private key decrypted
	Backup   *backup.File
	Check    backup.Options // for the check of the backup
	// Survivors are the data directories of stopped voters. They supply the witnesses of unfinished jobs, and the
	// other files that the backup lacks.
	Survivors []string
	// DiscardLater accepts a backup that lacks jobs, proofs or circuits of a survivor.
	DiscardLater bool
	// Drill makes an isolated copy. It gets a new root, so no member of the real cluster can connect to it, and the
	// real cluster refuses its backups.
	Drill bool
	// KeepOperators keeps the operators whose keys are in the lost voters' data directories.
	KeepOperators bool
	ChainID       *uint64 // if nil, the chain of the jobs in the backup, or else of the configuration
	// SecurityFloor replaces the cluster's floor. If it is nil, the configuration counts only for a backup without a floor.
	SecurityFloor *float64
	Log           *slog.Logger
	// Keep saves the configuration, after the cluster's settings have been set in it.
	Keep func(config.Config) error
}

// Recovered reports what a recovery has restored and what is lost.
type Recovered struct {
	*fsm.RecoveryResult
	Backup  *backup.Report
	ChainID uint64
	TakenMS int64 // when the backup was taken, by the cluster's clock
	Jobs    int
	Proofs  int           // the number of restored proofs
	Members []*fsm.Member // without the new voter and its operator
	// Continued are the unfinished jobs that the recovered cluster proves.
	Continued []*fsm.Job
	// Unreadable says why the files of some survivors cannot be read.
	Unreadable []error
	Later      []LaterSurvivor
	// Approvers are the approvers of dual control, including those that the recovery has removed.
	Approvers []fsm.NodeID
	// RootChecked is false if the backup is too old to name its roots.
	RootChecked bool
}

// Recover creates the data directory of a voter that continues the cluster of a backup, with the same name, root,
// members, keys and jobs. It checks the whole backup before it changes anything. An interrupted call can be repeated.
func Recover(r Recovery) (*Recovered, error) {
	l := datadir.Dir(r.Config.Node.Data)
	r.Cluster = r.Root.Cluster()
	report, err := r.Backup.Check(r.Check)
	if err != nil {
		return nil, err
	}
	state := report.State
	switch {
	case state.Cluster() != r.Cluster:
		return nil, fault.New(fault.CodeWrongCluster, "the backup belongs to cluster %s, but the root CA belongs to cluster %s", state.Cluster(), r.Cluster)
	case len(state.Roots()) > 0 && !r.Root.Continues(state.Roots()):
		refusal := fault.New(fault.CodeWrongCluster, "the root CA belongs to another cluster that is also named %s: no member in the backup would trust it", r.Cluster)
		refusal.Remedy = "set --root to the root.sealed file of the cluster that made the backup"
		return nil, refusal
	}
	for _, m := range state.Members() {
		if m.Name == r.Config.Node.Name && m.Role != fsm.RoleVoter {
			return nil, fault.New(fault.CodeNameTaken, "the name %q already belongs to a member with the role %s in the backup", m.Name, m.Role)
		}
	}
	out := &Recovered{Backup: report, TakenMS: state.NowMS(), Approvers: state.DualControl().Approvers, RootChecked: len(state.Roots()) > 0}
	cluster := settings.AppliedIn(state)
	r.takeFixedSettings(cluster)
	if out.ChainID, err = r.chain(state); err != nil {
		return nil, err
	}
	r.Config.Cluster.ChainID = out.ChainID
	survivors, err := r.openSurvivors()
	if err != nil {
		return nil, err
	}
	defer survivors.close()
	survivors.inspect(out)
	if len(out.Later) > 0 && !r.DiscardLater && !r.Drill {
		return nil, out.Later[0].refusal()
	}
	if err := clearRecovery(r.Disk, l); err != nil {
		return nil, err
	}
	if err := r.Disk.WriteAtomic(l.RecoveryMarker(), nil, 0o600); err != nil {
		return nil, err
	}
	if r.Drill {
		r.Root, err = identity.NewRoot(r.Cluster, r.Now, r.Rand)
		if err != nil {
			return nil, err
		}
	}
	pinned, err := r.Root.WithPredecessors(state.Roots())
	if err != nil {
		return nil, err
	}
	if err := foundVoter(r.Founding, r.Root, pinned); err != nil {
		return nil, err
	}
	if err := r.fillStores(l, survivors, out); err != nil {
		return nil, err
	}
	if err := r.inheritSettings(l, cluster); err != nil {
		return nil, err
	}
	if err := r.Keep(WithClusterSettings(r.Disk, r.Config)); err != nil {
		return nil, err
	}
	m := r.membership()
	m.Founder, m.Logged = false, true // the voter's log starts with the backup
	if err := m.Write(r.Disk, string(l)); err != nil {
		return nil, err
	}
	return out, os.Remove(l.RecoveryMarker())
}

// clearRecovery deletes the files of an interrupted recovery, and the keys of a failed join. It returns an error if the
// directory has any other data of a node.
func clearRecovery(disk identity.FS, l datadir.Dir) error {
	if _, err := datadir.ReadMembership(disk, string(l)); err == nil {
		return fmt.Errorf("%s already belongs to a cluster: choose another directory with --data", l)
	} else if !errors.Is(err, datadir.ErrNotMember) {
		return err
	}
	_, err := os.Stat(l.RecoveryMarker())
	mine := err == nil
	for _, part := range []string{l.Raft(), l.Data(), filepath.Dir(l.StoreKeyFile()), datadir.OperatorDir(string(l)), l.Identity()} {
		if _, err := os.Stat(part); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		failedJoin := part == l.Identity() && !identity.OpenDir(disk, part).HasCertificate()
		if !mine && !failedJoin {
			return fmt.Errorf("%s already exists: choose an empty directory with --data", part)
		}
		if err := os.RemoveAll(part); err != nil {
			return err
		}
	}
	return nil
}

// chain returns the ID of the chain that the cluster's proofs are bound to. The jobs in the backup name it.
func (r *Recovery) chain(s *fsm.State) (uint64, error) {
	var chains []uint64
	for page := uint64(0); ; {
		jobs, next := s.Jobs(fsm.Filter{}, page, 1)
		for _, j := range jobs {
			if sp, err := spec.Decode(j.Spec); err == nil && jobspec.KindOfJob(&j.Statement).HasChain {
				chains = append(chains, sp.ChainID)
			}
		}
		if page = next; len(chains) > 0 || page == 0 {
			break
		}
	}
	switch {
	case len(chains) == 0 && r.ChainID == nil && r.Config.Cluster.ChainID != 0:
		return r.Config.Cluster.ChainID, nil
	case len(chains) == 0 && r.ChainID == nil:
		return 0, fault.New(fault.CodeChain, "the backup has no job that names the cluster's chain: set the chain with --chain-id")
	case len(chains) == 0:
		return *r.ChainID, nil
	case r.ChainID != nil && *r.ChainID != chains[0]:
		return 0, fault.New(fault.CodeChain, "the jobs in the backup are for chain %d, not chain %d", chains[0], *r.ChainID)
	}
	return chains[0], nil
}

// fillStores fills the node's stores. The proofs and circuits come first, because the recovered state depends on
// which of them exist.
func (r *Recovery) fillStores(l datadir.Dir, from survivors, out *Recovered) error {
	state := out.Backup.State
	stored, err := r.restoreArtifacts(l, out.Backup, from)
	if err != nil {
		return err
	}
	out.Backup.Missing = slices.DeleteFunc(out.Backup.Missing, func(item *backup.Item) bool { return stored[item.Digest] != 0 })
	dir := identity.OpenDir(r.Disk, l.Identity())
	own, err := dir.Load(r.Cluster)
	if err != nil {
		return err
	}
	id := fsm.NodeID(own.Identity().ID)
	var failed *fault.Error
	out.RecoveryResult, failed = state.Recover(fsm.RecoveryOptions{
		Header: fsm.Header{NowMS: r.Now().UnixMilli(), Actor: "rpp-node recover"}, Voter: id,
		HasProof:      func(d fsm.Digest) bool { return stored[d] == artifact.Proof },
		HasCircuit:    func(d fsm.Digest) bool { return stored[d] != 0 },
		HasWitness:    func(d fsm.Digest) bool { return stored[d] == artifact.Witness },
		KeepOperators: r.KeepOperators, Isolated: r.Drill,
	})
	if failed != nil {
		return failed
	}
	if err := r.storeFixedSettings(state); err != nil {
		return err
	}
	if err := fsm.CheckEdited(state); err != nil {
		return err
	}
	count := state.Counters()
	out.Jobs, out.Members = count.Live+count.Finished, state.Members()
	out.Continued = state.SharedLiveJobs()
	for _, kind := range stored {
		if kind == artifact.Proof {
			out.Proofs++
		}
	}
	db, err := store.Open(store.Options{Dir: l.Raft(), Log: r.Log, StopOnCorruption: true})
	if err != nil {
		return err
	}
	log, err := raftlog.Open(db)
	if err == nil {
		address := cmp.Or(r.Config.Listen.AdvertiseAPI, r.Config.Listen.API)
		err = raft.Plant(raft.Seed{
			Stable: log, Snapshots: log, Server: raft.Server{ID: id.String(), Address: address, Voter: true},
			Index: state.AppliedIndex(), Term: r.Backup.Term, State: state.Snapshot(),
		})
	}
	return errors.Join(err, db.Close())
}

// restoreArtifacts stores the backup's intact proofs and blobs of registered circuits, and then the survivors' files. It
// returns the kinds that they are stored as.
func (r *Recovery) restoreArtifacts(l datadir.Dir, report *backup.Report, from survivors) (map[fsm.Digest]artifact.Kind, error) {
	seal, _, err := secrets.OpenSealer(r.Disk, l, r.Rand)
	if err != nil {
		return nil, err
	}
	db, err := store.Open(store.Options{Dir: l.Data(), Log: r.Log})
	if err != nil {
		return nil, err
	}
	artifacts, err := artifact.New(db, artifact.Options{QuotaBytes: 1 << 60, Now: r.Now, Rand: r.Rand, Sealer: seal})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	stored := map[fsm.Digest]artifact.Kind{}
	err = report.EachIntact(func(item *backup.Item) error {
		b, err := report.Read(item)
		if err != nil {
			return err
		}
		stored[item.Digest] = artifact.Witness // a circuit is stored as secretly as a witness
		if item.IsProof() {
			stored[item.Digest] = artifact.Proof
		}
		return artifacts.PutChecked(stored[item.Digest], artifact.Digest(item.Digest), b)
	})
	if err == nil {
		err = from.supply(report.State, artifacts, stored, r.Check.Progress)
	}
	return stored, errors.Join(err, db.Close())
}
