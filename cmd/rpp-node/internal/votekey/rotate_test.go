package votekey

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/platform/testenv"
)

// smallFolder makes keys that have the leaves of one slot only.
func smallFolder(path string) Dir {
	return Dir{Path: path, Disk: identity.OS, trees: func(f *file) (*Key, error) {
		sign, err := signature.Generate([32]byte(f.Seed), 0, signature.Window{Count: int(validator.Duties)})
		if err != nil {
			return nil, err
		}
		return &Key{Epoch: f.Epoch, Public: sign.Public(), VRF: sign.Public(), sign: sign}, nil
	}}
}

// cluster is a Registry and a Ledger on the real state machine, for one validator.
type cluster struct {
	state      *fsm.State
	loseAnswer bool // the next registration is committed, and the caller gets an error
}

var errNoAnswer = errors.New("the answer was lost")

func newCluster(t *testing.T, version uint32) *cluster {
	c := &cluster{state: fsm.New("test")}
	fsm.SetVoters(c.state, 1, []fsm.NodeID{{1}})
	must(t, c.apply(&fsm.Finalise{Version: version}))
	return c
}

func (c *cluster) apply(command fsm.Command) error {
	command.CommandHeader().NowMS = 1000
	return fsm.Apply(c.state, c.state.AppliedIndex()+1, command).Err
}

func (c *cluster) Registered(context.Context) (list []*rppv1.ValidatorKeys, _ error) {
	if v, ok := c.state.Validator(fsm.ValidatorID{}); ok {
		for _, r := range v.Registrations {
			list = append(list, &rppv1.ValidatorKeys{Epoch: r.Epoch, PublicKey: r.PublicKey, Revoked: r.Revoked, NextLeaf: r.NextLeaf})
		}
	}
	return list, nil
}

func (c *cluster) Register(ctx context.Context, req *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	r := fsm.Rotation{Keys: fsm.RegisterValidator{PublicKey: req.PublicKey, VRFRoot: fsm.Digest(req.VrfRoot), Epoch: req.Epoch}, RevokeReason: req.RevokeReason, NewlyGenerated: req.Fresh}
	if err := r.Validate(c.state); err != nil {
		return nil, err
	}
	for step := r.NextStep(c.state); step != nil; step = r.NextStep(c.state) {
		if err := c.apply(step); err != nil {
			return nil, err
		}
	}
	if c.loseAnswer {
		return nil, errNoAnswer
	}
	list, err := c.Registered(ctx)
	return &rppv1.RegisterValidatorResponse{Keys: list[len(list)-1]}, err
}

func (c *cluster) Next(ctx context.Context, public [32]byte) (uint32, error) {
	list, err := c.Registered(ctx)
	for _, r := range list {
		if bytes.Equal(r.PublicKey, public[:]) {
			return r.NextLeaf, err
		}
	}
	return 0, err
}

func (c *cluster) Spend(_ context.Context, public [32]byte, leaf uint32) error {
	return c.apply(&fsm.SpendLeaf{PublicKey: public[:], Leaf: leaf})
}

// history is a random sequence of operations on a cluster, its backups and copies of a key folder.
type history struct {
	t       *testing.T
	random  *rand.Rand
	cluster *cluster
	folders []Dir
	backups [][]byte

	registered map[string]bool // every public key that a rotation has returned as new
	revoked    map[string]bool // every public key that existed at a revocation since the last recovery
	signed     map[string]bool // by public key and leaf
}

func (h *history) list() []*rppv1.ValidatorKeys {
	list, err := h.cluster.Registered(h.t.Context())
	must(h.t, err)
	return list
}

func (h *history) folder() Dir { return h.folders[h.random.Intn(len(h.folders))] }

func (h *history) rotate() {
	var epoch *uint64
	if list := h.list(); len(list) > 0 && h.random.Intn(2) == 0 {
		epoch = new(uint64)
		*epoch = list[len(list)-1].Epoch + uint64(h.random.Intn(2))
	}
	reason := []string{"", "", "", "stolen"}[h.random.Intn(4)]
	h.cluster.loseAnswer = h.random.Intn(8) == 0
	r, err := h.folder().Rotate(h.t.Context(), h.cluster, epoch, reason, h.random)
	if errors.Is(err, errNoAnswer) || errors.Is(err, ErrEpoch) && reason == "" {
		return
	}
	must(h.t, err)
	if reason != "" {
		for key := range h.registered {
			h.revoked[key] = true
		}
	}
	key := string(r.Keys.PublicKey)
	if h.registered[key] && (!r.Unchanged || reason != "") {
		h.t.Fatalf("key %x was registered twice", key)
	}
	h.registered[key] = true
}

func (h *history) copyFolder() {
	to := smallFolder(filepath.Join(h.t.TempDir(), "validator"))
	must(h.t, os.CopyFS(to.Path, os.DirFS(h.folder().Path)))
	entries, err := os.ReadDir(to.Path)
	must(h.t, err)
	for _, e := range entries {
		must(h.t, os.Chmod(filepath.Join(to.Path, e.Name()), 0o600))
	}
	h.folders = append(h.folders, to)
}

func (h *history) sign() {
	list := h.list()
	if len(list) == 0 {
		return
	}
	r, folder := list[len(list)-1-h.random.Intn(min(2, len(list)))], h.folder()
	k, err := folder.Load(r.Epoch, r.PublicKey)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	must(h.t, err)
	s, err := folder.Open(h.t.Context(), k, h.cluster)
	must(h.t, err)
	defer s.Close()
	signed, err := s.Vote(h.t.Context(), &validator.Vote{Height: h.random.Uint64() >> 40, Phase: validator.Phase(h.random.Intn(2))})
	if fault.Is(err, fault.CodeLeafSpent) || fault.Is(err, fault.CodeNoEntry) {
		return
	}
	must(h.t, err) // the cluster refuses every spent leaf, without help from the count on disk
	leaf := fmt.Sprintf("%d of key %s", signed.Leaf, k.Public)
	if h.signed[leaf] {
		h.t.Fatalf("leaf %s signed twice", leaf)
	}
	h.signed[leaf] = true
}

func (h *history) backUp() {
	var b bytes.Buffer
	_, err := h.cluster.state.Snapshot().WriteTo(&b)
	must(h.t, err)
	h.backups = append(h.backups, b.Bytes())
}

func (h *history) anyBackup() *fsm.State {
	s, err := fsm.ReadSnapshot(bytes.NewReader(h.backups[h.random.Intn(len(h.backups))]))
	must(h.t, err)
	return s
}

func (h *history) restore() {
	s := h.anyBackup()
	if err := s.MergeForRestore(h.cluster.state); err != nil {
		h.t.Fatal(err)
	}
	h.cluster.state = s
}

func (h *history) recover() {
	s := h.anyBackup()
	if _, err := s.Recover(fsm.RecoveryOptions{Header: fsm.Header{NowMS: 1000}, Voter: fsm.NodeID{1}}); err != nil {
		h.t.Fatal(err)
	}
	h.cluster.state = s
	clear(h.revoked) // the backup may be older than the revocation
}

func TestNoLeafSignsTwiceInAnyHistory(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t, "signing")
	signatures := 0
	for seed := range int64(24) {
		t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
			h := &history{
				t: t, random: rand.New(rand.NewSource(seed)), cluster: newCluster(t, []uint32{3, fsm.CommandVersion}[seed%2]),
				folders: []Dir{smallFolder(t.TempDir())}, registered: map[string]bool{}, revoked: map[string]bool{}, signed: map[string]bool{},
			}
			h.backUp()
			operations := []func(){h.rotate, h.rotate, h.copyFolder, h.sign, h.sign, h.sign, h.sign, h.backUp, h.backUp, h.restore, h.recover}
			for range 60 {
				operations[h.random.Intn(len(operations))]()
				if slices.ContainsFunc(h.list(), func(r *rppv1.ValidatorKeys) bool { return !r.Revoked && h.revoked[string(r.PublicKey)] }) {
					t.Fatal("a key that existed before a revocation is valid")
				}
			}
			signatures += len(h.signed)
		})
	}
	if signatures < 24 {
		t.Errorf("only %d votes were signed, which tests too little", signatures)
	}
}

// A key whose registration is committed after its file was replaced can still sign.
func TestReplacedKeyIsKept(t *testing.T) {
	d, random := smallFolder(t.TempDir()), rand.New(rand.NewSource(1))
	first, err := d.Make(7, random)
	must(t, err)
	second, err := d.Make(7, random)
	must(t, err)
	if first.Public == second.Public {
		t.Fatal("the key in the folder was reused")
	}
	for _, k := range []*Key{first, second} {
		_, err := d.Load(7, k.Public.AppendCanonical(nil))
		must(t, err)
	}
}
