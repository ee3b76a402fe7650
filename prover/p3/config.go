package p3

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/usercircuit/lint"
)

// Config chooses the protocol. With its zero value, every proof has at least 100 proven bits. The prover and the
// verifier must agree on Hash, FRI, Hiding and BlindBuses.
type Config struct {
	// Hash is the hash suite of the Merkle trees and the transcript. The default is Poseidon2.
	Hash merkle.Kind
	// FRI replaces all default parameters unless it is zero. The defaults are blow-up 4, arity 8, 110 queries and 12 bits of
	// grinding before the queries. If every table has fewer than 8 rows, the default is 512 queries, because each query
	// then proves less. If FRI lacks the arity or the queries, each of its zero fields keeps its default.
	FRI fri.Params
	// Hiding makes zero-knowledge proofs. With the default parameters, every table then needs at least 256 rows.
	Hiding bool
	// Floor is the least number of proven bits that Compile, Prove and Verify accept. The default is 100, and a negative
	// value accepts any number of bits. No value accepts a weakness.
	Floor float64
	// Threads limits the CPU threads of one call. The default is runtime.GOMAXPROCS.
	Threads int
	// Tolerate has the codes of the warnings that Compile only logs, such as "unread-column". It refuses every other
	// finding that [air.Builder.Allow] has not marked as intended. It changes no proof.
	Tolerate []string
	// Strict makes Compile ignore Tolerate, for example in a test.
	Strict bool
	// BlindBuses adds random messages between the tables that share a bus, so that a proof does not confirm a guess of
	// their other messages. It needs Hiding. Each such table gets six more columns, which Prove and Export fill.
	// Without it, Compile refuses a hiding circuit whose tables share a bus.
	BlindBuses bool
	// MemoryLimit bounds the predicted bytes that the running calls of Compile, Prove and Export, on any circuit, add to the
	// process. A call waits if it fits only without the others. Under a low limit, the circuit gets a leaner key, and its proofs
	// use frugal mode. Both take longer. The default is whatever the operating system grants.
	MemoryLimit int64
	// GPU, if set, makes the proofs. If it cannot make one, the CPU does, and Logger gets the reason.
	GPU *GPU
	// RequireGPU makes such a call fail with [ErrNoGPU] instead.
	RequireGPU bool
	// Logger receives the warnings that Compile tolerates, and those about the GPU. The default is slog.Default().
	Logger *slog.Logger
	// DenyWarnings is another name for Strict.
	DenyWarnings bool
	// AcceptWeaknesses has the names of the weaknesses that Compile, Prove and Verify accept, such as "revealed-bus". They refuse
	// every other weakness with a [*WeaknessError]. docs/reference/circuit-checks.md lists the names.
	AcceptWeaknesses []string
}

func (c *Config) check() error {
	for _, code := range c.Tolerate {
		if _, err := lint.ParseCode(code); err != nil {
			return fmt.Errorf("p3: Config.Tolerate: %w", err)
		}
	}
	switch {
	case c.Threads < 0:
		return fmt.Errorf("p3: Config.Threads is %d, but must not be negative", c.Threads)
	case c.MemoryLimit < 0:
		return fmt.Errorf("p3: Config.MemoryLimit is %d, but must not be negative", c.MemoryLimit)
	case c.Hash > merkle.BLAKE3:
		return fmt.Errorf("%w: Config.Hash is no hash suite of the 31-bit fields", system.ErrProtocol)
	case c.RequireGPU && c.GPU == nil:
		return fmt.Errorf("%w: Config.RequireGPU is set, but Config.GPU is nil; set it to a result of p3gpu.Open", ErrNoGPU)
	case c.BlindBuses && !c.Hiding:
		return errors.New("p3: Config.BlindBuses hides nothing by itself; also set Config.Hiding")
	}
	return nil
}

// tolerates reports whether Compile only logs a finding.
func (c *Config) tolerates(f Finding) bool {
	return f.Severity == lint.Warning && !c.Strict && !c.DenyWarnings && slices.Contains(c.Tolerate, string(f.Code))
}

// These values are part of the promise, because they decide the bytes of a proof.
const (
	extensionDegree = 5
	saltElements    = 4
	// A statement whose tables are all below 2^usualLogHeight rows has shortTableQueries.
	usualLogHeight    = 3
	shortTableQueries = 512
)

// DefaultFRI returns the default of Config.FRI for statements that have a table of at least 8 rows.
func DefaultFRI() fri.Params {
	return fri.Params{LogBlowup: 2, MaxLogArity: 3, NumQueries: 110, QueryPoWBits: 12}
}

// params returns the FRI parameters for a statement whose tallest table has 2^logHeight rows.
func (c *Config) params(logHeight int) fri.Params {
	if c.FRI.MaxLogArity != 0 && c.FRI.NumQueries != 0 {
		return c.FRI
	}
	defaults := DefaultFRI()
	if logHeight < usualLogHeight && !c.Hiding { // Hiding refuses such tables.
		defaults.NumQueries = shortTableQueries
	}
	params := c.FRI
	params.LogBlowup = cmp.Or(params.LogBlowup, defaults.LogBlowup)
	params.MaxLogArity = cmp.Or(params.MaxLogArity, defaults.MaxLogArity)
	params.NumQueries = cmp.Or(params.NumQueries, defaults.NumQueries)
	params.QueryPoWBits = cmp.Or(params.QueryPoWBits, defaults.QueryPoWBits)
	return params
}

func (c *Config) protocol(params fri.Params) system.Protocol {
	protocol := system.DefaultProtocol(c.Hash, params)
	protocol.Format = system.Format08
	if c.Hiding {
		protocol.Hiding = system.Hiding{RandomCodewords: extensionDegree, Salt: saltElements, FoldSalt: saltElements}
	}
	return protocol
}

func (c *Config) floor() float64 { return max(cmp.Or(c.Floor, soundness.DefaultFloor), 0) }

func (c *Config) cpu() *device.CPU { return device.NewCPU(cmp.Or(c.Threads, runtime.GOMAXPROCS(0))) }
