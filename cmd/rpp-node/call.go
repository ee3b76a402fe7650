package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cluster/transport"
)

// patientTimeout bounds the calls that wait for other nodes.
const patientTimeout = 10 * time.Minute

// callFlags say as whom a command calls a cluster, and where.
type callFlags struct {
	As   string   `help:"Directory with the identity to call as, made by 'rpp-node join'. Without it the operator of the voter in DATA, which is created on first use." env:"RPP_IDENTITY" placeholder:"DIR" type:"path"`
	API  []string `name:"api" help:"Nodes to call; one is enough. Without it those that the identity's directory names." env:"RPP_API" placeholder:"HOST:PORT,..."`
	Data string   `help:"Data directory of a node on this machine. The default is ./rpp-node if it holds a node, otherwise /var/lib/rpp." env:"RPP_DATA" placeholder:"DIR" type:"path"`
	JSON bool     `help:"Print the answer as JSON."`

	Timeout time.Duration `help:"How long to go on trying while nobody answers or leads." default:"30s"`

	observer bool // see observing
}

// dir is the directory of the identity.
func (f *callFlags) dir() string {
	if f.As != "" {
		return f.As
	}
	return node.OperatorDir(f.data())
}

func (f *callFlags) data() string {
	if f.Data != "" {
		return f.Data
	}
	return defaultData()
}

// open makes the access. The caller closes it.
func (f *callFlags) open() (*node.Caller, error) { return f.access(false) }

// access is open; a patient caller waits when the cluster has too much to do.
func (f *callFlags) access(patient bool) (*node.Caller, error) {
	with, err := f.with()
	if err != nil {
		return nil, err
	}
	with.Patient = patient
	ctx, stop := interruptible()
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, f.Timeout)
	defer cancel()
	if f.As == "" {
		return f.callLocally(ctx, with)
	}
	c, err := node.CallRenewed(ctx, with)
	if errors.Is(err, node.ErrNotMember) {
		return nil, fmt.Errorf("--as: %s: %w", f.As, identity.ErrNotJoined)
	}
	return c, err
}

// with says how to call as the identity.
func (f *callFlags) with() (node.Calling, error) {
	addresses, err := f.addresses()
	return node.Calling{Dir: f.dir(), Addresses: addresses, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP}, err
}

// addresses are those to call: the ones asked for, or what the node whose operator calls
// knows of the voters; none leaves it to the identity's directory.
func (f *callFlags) addresses() ([]string, error) {
	asked, err := addressesOf("--api", f.API)
	if err != nil || len(asked) > 0 || f.As != "" {
		return asked, err
	}
	own, err := node.ReadMembership(identity.OS, node.OperatorDir(f.data()))
	if err != nil {
		return nil, nil
	}
	if m, err := node.ReadMembership(identity.OS, f.data()); err == nil {
		return append(own.Voters, m.Voters...), nil
	}
	return nil, nil
}

// addressesOf reads the addresses that a flag names, or its variable, which may come from a
// file, with a line end.
func addressesOf(flag string, list []string) (clean []string, err error) {
	for _, text := range list {
		if strings.TrimSpace(text) == "" {
			continue
		}
		a, err := hosts.Address(text, false)
		if err != nil {
			return nil, usageError{fmt.Errorf("%s: %w", flag, err)}
		}
		clean = append(clean, a)
	}
	return clean, nil
}

// words are the flags that call as the same person, for commands to copy.
func (f *callFlags) words() string {
	to := ""
	if len(f.API) > 0 {
		to = " --api " + quoted(strings.Join(f.API, ","))
	}
	if f.As == "" {
		return to + " --data " + quoted(f.data())
	}
	return to + " --as " + quoted(f.As)
}

// calling runs what a command does with its access, until it is interrupted or its time is
// over.
func (f *callFlags) calling(do func(context.Context, *node.Caller) error) error {
	return f.waiting(func(ctx context.Context, to *node.Caller) error {
		ctx, cancel := context.WithTimeout(ctx, f.Timeout)
		defer cancel()
		return do(ctx, to)
	})
}

// patiently is calling for what waits for other nodes.
func (f *callFlags) patiently(do func(context.Context, *node.Caller) error) error {
	f.Timeout = max(f.Timeout, patientTimeout)
	return f.calling(do)
}

// waiting is calling without an end.
func (f *callFlags) waiting(do func(context.Context, *node.Caller) error) error {
	c, err := f.open()
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, stop := interruptible()
	defer stop()
	err = do(ctx, c)
	if err == nil && !c.Identity.Role.Node() && time.Until(c.Identity.NotAfter) < renewBefore {
		// What was asked for is done; if this fails, the next call tries again.
		if with, err := f.with(); err == nil {
			_, _ = node.Renew(ctx, with)
		}
	}
	return answered(ctx, err)
}

// answered prefers an interruption to the error that it made.
func answered(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return ctx.Err()
	}
	if known := interruption(""); errors.As(err, &known) {
		return known
	}
	return interruption("interrupted")
}
