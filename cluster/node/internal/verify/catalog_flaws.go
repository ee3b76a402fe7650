package verify

import (
	"context"
	"fmt"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
	"rpp-node/store/keycache/lru"
)

const (
	// flawsBytes is the capacity of a flawCache, and flawOverheadBytes is the size of an entry without its strings.
	flawsBytes, flawOverheadBytes = 8 << 20, 256
	// definitionTimeout limits the wait for a definition from other voters, which may all be down.
	definitionTimeout = 5 * time.Second
	// definitionPause is the time for which a definition is not requested again after that timeout.
	definitionPause = 30 * time.Second
)

const unreadableWarning = "The cluster cannot read the circuit's definition at present, so the proven bits are unknown, and are shown as 0."

// flawCache remembers the warnings of registered circuits, so that listing jobs decodes each circuit only once.
// The zero value is ready for use.
type flawCache struct {
	once     sync.Once
	warnings *lru.Cache[flawKey, string]
	slot     *FairQueue // bounds the memory for decoding, without a wait for the verification of proofs
}

type flawKey struct {
	fingerprint fsm.Digest
	logHeights  string
}

// warning returns the flaws of a job's circuit at the job's heights, or an empty string if there are none.
func (c *flawCache) warning(ctx context.Context, systems Systems, j *fsm.Job, s *spec.Spec) string {
	c.once.Do(func() {
		c.warnings, c.slot = lru.New(lru.Options[flawKey, string]{CapacityBytes: flawsBytes}), NewFairQueue(1)
	})
	key := flawKey{j.Fingerprint, fmt.Sprint(s.LogHeights)}
	warning, release, err := c.warnings.Acquire(ctx, key, func(ctx context.Context) (warning string, _ int64, _ error) {
		done, err := c.slot.Acquire(ctx, j.Owner())
		if err != nil {
			return "", 0, err
		}
		defer done()
		reading, cancel := context.WithTimeout(ctx, definitionTimeout)
		defer cancel()
		switch sys, err := systems.System(reading, j.Fingerprint); {
		case err == nil:
			warning = sys.Warning(s.LogHeights)
		case reading.Err() != nil && ctx.Err() == nil: // Otherwise every job of a list would wait as long.
			warning = unreadableWarning
			time.AfterFunc(definitionPause, func() { c.warnings.Remove(key) })
		default:
			return "", 0, err
		}
		return warning, int64(flawOverheadBytes + len(key.logHeights) + len(warning)), nil
	})
	if err != nil {
		return unreadableWarning
	}
	release()
	return warning
}
