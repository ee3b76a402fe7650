package keycmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// keysRotateCmd starts a new epoch of a family's keys.
type keysRotateCmd struct {
	remote.Flags
	Family   string         `name:"family" help:"Circuit family whose keys to rotate, such as consensus." placeholder:"FAMILY"`
	Grace    *time.Duration `help:"Grace period during which jobs and leases of the previous epoch stay valid; 0s ends them immediately. Default: the cluster's limits.key_grace, which is 1h unless configured." placeholder:"DURATION"`
	Epoch    uint64         `help:"Number of the epoch to start. If the family is already in this epoch, nothing changes, so you can repeat the command safely. Default: the next epoch." placeholder:"N"`
	Position string         `arg:"" optional:"" name:"family" help:"Circuit family whose keys to rotate, as an alternative to --family."`
}

func (c *keysRotateCmd) Help() string {
	return "A key is derived from its circuit, so a rotation does not change the key's fingerprint. It changes only " +
		"the epoch number that jobs and leases carry. After the grace period, jobs and leases of the previous " +
		"epoch are refused with C606-key-epoch; submit such jobs again. Released proofs can still be fetched and " +
		"verified.\n\nExamples:\n  rpp-node keys rotate --family consensus --data /var/lib/rpp\n  rpp-node keys " +
		"rotate --family consensus --grace 0s --as operator --json"
}

func (c *keysRotateCmd) Run(e *cli.Env) error {
	family := c.Family
	switch {
	case family == "":
		family = c.Position
	case c.Position != "" && c.Position != family:
		return exit.UsageError(fmt.Errorf("--family is %s, but the argument is %s: name only one family", family, c.Position))
	}
	if family == "" {
		return exit.UsageError(errors.New("name the family with --family"))
	}
	if _, err := cli.Family(family); err != nil {
		return err
	}
	req := &rppv1.RotateRequest{Family: family, Epoch: c.Epoch}
	if c.Grace != nil {
		ms := c.Grace.Milliseconds()
		req.GraceMs = &ms
	}
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		m, err := rotateOnce(ctx, to.Keys, req)
		if err != nil {
			return err
		}
		until := "is no longer valid"
		if m.GraceUntilMs > m.RotatedMs {
			until = "is valid until " + output.Timestamp(m.GraceUntilMs)
		}
		return c.Show(e, m, "%s is in epoch %d; the previous epoch %s", family, m.Epoch, until)
	})
}

// rotateOnce begins exactly one epoch. It names the epoch in the request, so a call that is repeated changes nothing.
func rotateOnce(ctx context.Context, keys rppv1connect.KeyServiceClient, req *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	if req.Epoch == 0 {
		present, err := presentEpoch(ctx, keys, req.Family)
		if err != nil {
			return nil, err
		}
		req.Epoch = present + 1
	}
	resp, err := keys.Rotate(ctx, req)
	if errors.Is(err, api.ErrUncertain) || err != nil && ctx.Err() != nil {
		return nil, fmt.Errorf("the rotation may have taken place; repeat it safely with --epoch %d: %w", req.Epoch, err)
	}
	return resp, err
}

func presentEpoch(ctx context.Context, keys rppv1connect.KeyServiceClient, family string) (uint64, error) {
	resp, err := keys.Coverage(ctx, &rppv1.CoverageRequest{})
	if err != nil {
		return 0, err
	}
	for _, f := range resp.Families {
		if f.Family == family {
			return f.Epoch, nil
		}
	}
	return 1, nil
}
