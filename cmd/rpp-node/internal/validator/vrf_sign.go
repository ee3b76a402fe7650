package validator

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/platform/plaintext"
)

type vrfSignCmd struct {
	remote.Flags
	Vote string `arg:"" help:"JSON file with the vote (chain, block, height, epoch, slot, round and phase), or - for standard input." type:"path"`
}

func (c *vrfSignCmd) Help() string {
	return "The command uses the key that is active in the vote's epoch. Each combination of slot, round and phase " +
		"has its own one-time key (leaf). The cluster records the leaf as used before the signature is made, so " +
		"that a copy of the keys cannot sign with it again. Votes must be signed in order.\n\nExample:\n  rpp-node" +
		" validator vrf sign vote.json --as me --json"
}

// maxVoteBytes bounds the file of a vote.
const maxVoteBytes = 64 << 10

func (c *vrfSignCmd) read() (v validator.Vote, err error) {
	b, err := fileio.Read(c.Vote, maxVoteBytes)
	if err != nil {
		return v, err
	}
	if b, err = plaintext.UTF8(b); err == nil {
		d := json.NewDecoder(bytes.NewReader(b))
		d.DisallowUnknownFields()
		if err = d.Decode(&v); err != nil {
			err = errors.New(plaintext.ExplainJSON(err, b))
		}
	}
	switch {
	case err != nil:
		return v, exit.UsageError(fmt.Errorf("%s: %w", c.Vote, err))
	case v.Slot >= validator.SlotsPerEpoch || v.Round >= validator.Rounds || v.Phase >= validator.Phases:
		return v, exit.UsageError(fmt.Errorf("%s: slot %d, round %d, phase %d: the values must be below %d, %d and %d", c.Vote, v.Slot, v.Round, v.Phase, validator.SlotsPerEpoch, validator.Rounds, validator.Phases))
	}
	return v, nil
}

// signedVote is what the command prints.
type signedVote struct {
	PublicKey string `json:"public_key"`
	Leaf      uint32 `json:"leaf"`
	Message   string `json:"message"`
	Signature string `json:"signature"`
}

func (c *vrfSignCmd) Run(e *cli.Env) error {
	v, err := c.read()
	if err != nil {
		return err
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		if v.Chain != to.Membership.ChainID {
			return exit.UsageError(fmt.Errorf("%s: the vote is for chain %d, but this cluster is for chain %d", c.Vote, v.Chain, to.Membership.ChainID))
		}
		list, err := registered(ctx, to)
		if err != nil {
			return err
		}
		r := serving(list, v.Epoch)
		if r == nil {
			return exit.UsageError(fmt.Errorf("this validator has no active key in epoch %d: 'rpp-node validator vrf inspect' lists its keys", v.Epoch))
		}
		keys := votekeys(&c.Flags)
		k, err := keys.Load(r.Epoch, r.PublicKey)
		if errors.Is(err, fs.ErrNotExist) {
			return exit.UsageError(fmt.Errorf("the secret of the key that is active in epoch %d is not in %s", v.Epoch, keys.Path))
		}
		if err != nil {
			return err
		}
		s, err := keys.Open(ctx, k, leafLedger{to})
		if err != nil {
			return err
		}
		defer s.Close()
		signed, err := s.Vote(ctx, &v)
		if err != nil {
			return err
		}
		out := signedVote{k.Public.String(), signed.Leaf, v.Message().String(), hex.EncodeToString(signed.AppendCanonical(nil))}
		if c.JSON {
			return output.WriteJSON(e.Out, &out)
		}
		_, err = fmt.Fprintln(e.Out, out.Signature)
		return err
	})
}

// serving is the registration whose keys serve in an epoch; nil if there is none, or it is
// revoked.
func serving(list []*rppv1.ValidatorKeys, epoch uint64) (r *rppv1.ValidatorKeys) {
	for _, k := range list { // by epoch
		if k.ServesFrom <= epoch {
			r = k
		}
	}
	if r != nil && r.Revoked {
		return nil
	}
	return r
}

// leafLedger is the cluster's ledger of leaves.
type leafLedger struct{ to *caller.Caller }

func (l leafLedger) Next(ctx context.Context, public [32]byte) (next uint32, err error) {
	list, err := registered(ctx, l.to)
	for _, k := range list {
		if bytes.Equal(k.PublicKey, public[:]) {
			next = max(next, k.NextLeaf)
		}
	}
	return next, err
}

func (l leafLedger) Spend(ctx context.Context, public [32]byte, leaf uint32) error {
	_, err := l.to.Keys.SpendLeaf(ctx, &rppv1.SpendLeafRequest{PublicKey: public[:], Leaf: leaf})
	return err
}
