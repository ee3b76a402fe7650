package validator

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/votekey"
)

// vrfCmd is about a validator's keys: for its VRF, and for its votes.
type vrfCmd struct {
	Rotate  vrfRotateCmd  `cmd:"" help:"Generate new keys and register their Merkle roots. The keys become active two epochs later."`
	Inspect vrfInspectCmd `cmd:"" help:"List the registered keys, and show which of their secrets are on this machine."`
	Export  vrfExportCmd  `cmd:"" help:"Export the public parts of the registered keys."`
	Sign    vrfSignCmd    `cmd:"" help:"Sign a vote with a one-time key (a leaf of the voting key), which never signs twice."`
}

// votekeys are the caller's keys, beside the identity that registers them.
func votekeys(f *remote.Flags) votekey.Dir {
	return votekey.Dir{Path: f.VotingKeysDir(), Disk: identity.OS}
}

// holdFolder keeps other processes out of a folder that it makes if need be. The lock ends with
// the process.
func holdFolder(path string) (done func(), err error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return func() { f.Close() }, nil
}

// registered lists what the caller has registered, by epoch.
func registered(ctx context.Context, to *caller.Caller) ([]*rppv1.ValidatorKeys, error) {
	resp, err := to.Keys.ListValidators(ctx, &rppv1.ListValidatorsRequest{Own: true})
	if err != nil {
		return nil, err
	}
	return resp.Validators, nil
}

type vrfRotateCmd struct {
	remote.Flags
	Epoch  *uint64 `help:"Current epoch of the chain. Default: the epoch after that of the last rotation, or 0 for the first rotation." placeholder:"N"`
	Revoke string  `help:"Revoke the previous keys immediately and record this reason. Use it if the keys were exposed. The validator then has no active keys until the new keys become active." placeholder:"REASON"`
}

func (c *vrfRotateCmd) Help() string {
	return "The new keys become active two epochs later, and replace the previous keys at that point. The secret keys" +
		" are stored in the directory 'validator' next to the identity: keep a backup of it. The keys belong to " +
		"the identity that runs the command, so an operator cannot rotate a validator's keys.\n\nWith --revoke, " +
		"the command always generates new keys. If the epoch already has keys, those are revoked too, and the new " +
		"keys are registered for the next epoch.\n\nExamples:\n  rpp-node validator vrf rotate --epoch 812 --as " +
		"me\n  rpp-node validator vrf rotate --epoch 812 --revoke 'disk was stolen' --as me --json"
}

func (c *vrfRotateCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		// A timer and a person may rotate at once: the second finds what the first has made.
		done, err := holdFolder(votekeys(&c.Flags).Path)
		if err != nil {
			return err
		}
		defer done()
		r, err := votekeys(&c.Flags).Rotate(ctx, keyRegistry{to}, c.Epoch, c.Revoke, rand.Reader)
		if errors.Is(err, votekey.ErrEpoch) {
			return exit.UsageError(fmt.Errorf("--%w", err))
		}
		if err != nil {
			return err
		}
		owner := fmt.Sprintf("%s-%.16s", to.Identity.Role, to.Identity.ID)
		if to.Identity.Role != identity.Validator {
			fmt.Fprintf(e.Err, "warning: these are the keys of %s, which is not a validator. No validator's keys were rotated or revoked: "+
				"to do that, run this command with --as and the validator's directory.\n", owner)
		}
		if c.Epoch != nil && r.Keys.GetEpoch() != *c.Epoch {
			fmt.Fprintf(e.Err, "note: epoch %d already had keys, so the new keys are registered for epoch %d\n", r.Keys.GetEpoch()-1, r.Keys.GetEpoch())
		}
		if c.Epoch == nil && r.Earlier == 0 {
			fmt.Fprintln(e.Err, "note: without --epoch, the first rotation takes the chain's current epoch as 0; if the chain is in a later epoch, rotate again with --epoch")
		}
		former := "no previous keys were registered"
		switch {
		case r.Unchanged:
			former = "they were already registered, and nothing has changed"
		case r.Revoked > 0:
			former = fmt.Sprintf("%s %s revoked", output.Count(r.Revoked, "previous key"), output.Agree(r.Revoked, "is", "are"))
		case r.Earlier > 0 && c.Revoke != "":
			former = "the previous keys are revoked"
		case r.Earlier > 0:
			former = "the previous keys stay active until then"
		}
		return c.Show(e, r.RegisterValidatorResponse, "keys of    %s\npublic key %x\nvrf root   %x\nthe keys are active from epoch %d; %s",
			owner, r.Keys.GetPublicKey(), r.Keys.GetVrfRoot(), r.Keys.GetServesFrom(), former)
	})
}

// keyRegistry is the cluster's record of the caller's keys.
type keyRegistry struct{ to *caller.Caller }

func (r keyRegistry) Registered(ctx context.Context) ([]*rppv1.ValidatorKeys, error) {
	return registered(ctx, r.to)
}

func (r keyRegistry) Register(ctx context.Context, req *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	return r.to.Keys.RegisterValidator(ctx, req)
}

type vrfInspectCmd struct{ remote.Flags }

func (c *vrfInspectCmd) Help() string {
	return "A voting key consists of one-time keys, called leaves. The column NEXT LEAF shows the first leaf that has" +
		" not signed yet.\n\nExample:\n  rpp-node validator vrf inspect --as me"
}

func (c *vrfInspectCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		list, err := registered(ctx, to)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(&rppv1.ListValidatorsResponse{Validators: list}))
		}
		t := output.NewTable(e.Out, "SERVES FROM", "PUBLIC KEY", "VRF ROOT", "REGISTERED", "NEXT LEAF", "SECRET", "STATE")
		for _, r := range list {
			secret, state := "here", "valid"
			switch _, err := votekeys(&c.Flags).Load(r.Epoch, r.PublicKey); {
			case errors.Is(err, fs.ErrNotExist):
				secret = "not here"
			case err != nil:
				secret = "damaged"
			}
			if r.Revoked {
				state = "revoked: " + r.Reason
			} else if fsm.IsKeyExhausted(r.NextLeaf) {
				state = "restored from a backup, cannot sign: rotate the keys"
			}
			t.Row(r.ServesFrom, output.ShortHex(r.PublicKey), output.ShortHex(r.VrfRoot), output.Timestamp(r.RegisteredMs), r.NextLeaf, secret, state)
		}
		return t.Flush()
	})
}

type vrfExportCmd struct {
	remote.Flags
	Out string `short:"o" help:"File to write. Default: standard output." placeholder:"FILE" type:"output" replaces:"voting-keys"`
	overwrite.Flag
}

func (c *vrfExportCmd) Help() string {
	return "Writes every key registration that is not revoked as JSON, without secrets. Give the output to the " +
		"maintainer of the chain's validator set.\n\nExample:\n  rpp-node validator vrf export -o validator.json " +
		"--as me"
}

// exportedKeys is what others must know of a registration.
type exportedKeys struct {
	Validator  string `json:"validator"`
	ServesFrom uint64 `json:"serves_from"`
	PublicKey  string `json:"public_key"`
	VRFRoot    string `json:"vrf_root"`
}

func (c *vrfExportCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		list, err := registered(ctx, to)
		if err != nil {
			return err
		}
		out := []exportedKeys{}
		for _, r := range list {
			if !r.Revoked {
				out = append(out, exportedKeys{fmt.Sprintf("%x", r.Validator), r.ServesFrom, fmt.Sprintf("%x", r.PublicKey), fmt.Sprintf("%x", r.VrfRoot)})
			}
		}
		if len(out) == 0 {
			fmt.Fprintln(e.Err, "warning: this identity has no valid voting keys; name the validator's directory with --as, or run 'rpp-node validator vrf rotate'")
		}
		if c.Out == "" {
			return output.WriteJSON(e.Out, out)
		}
		return fileio.WriteStream(c.Out, func(w io.Writer) error { return output.WriteJSON(w, out) })
	})
}
