package replica

import (
	"cmp"
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// CheckLoop reads the artifacts that the state refers to, so that damaged artifacts are quarantined and fetched again.
// It also reviews the tenants' charges.
//
// Digests are spread evenly, so the check divides them into sectors by their first bytes, and reads one sector in each step.
// The next sector is stored, so a restart continues the pass. Repair never waits for this loop.
func (rep *Replica) CheckLoop(ctx context.Context) {
	var reviewing sync.WaitGroup
	defer reviewing.Wait()
	reviewing.Go(func() { rep.repeat(ctx, reviewPause, "failed to review the tenants' files", rep.ReviewCharges) })
	sector := rep.Artifacts.CheckPosition() % checkSectors
	rep.repeat(ctx, checkPass/checkSectors, "failed to check the stored files", func() (err error) {
		sector, err = rep.checkStep(ctx, sector)
		return err
	})
}

func (rep *Replica) repeat(ctx context.Context, period time.Duration, failure string, step func() error) {
	for tick := time.Tick(period); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		if err := step(); err != nil && ctx.Err() == nil {
			rep.Logger.Error(failure, "error", err)
		}
	}
}

func sectorOf(d artifact.Digest) uint32 {
	return uint32(uint64(binary.BigEndian.Uint32(d[:])) * checkSectors >> 32)
}

// checkStep reads one sector, and further sectors while it has read little. It returns the next sector. A file that cannot
// be read does not stop the pass.
func (rep *Replica) checkStep(ctx context.Context, sector uint32) (next uint32, failure error) {
	var read int64
	pause := func(bytes int) error {
		cost := max(int64(bytes), leastReadBytes)
		read += cost
		select {
		case <-time.After(time.Duration(cost) * time.Second / checkBytesPerSecond):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for _, digests := range rep.sectorsFrom(sector) {
		for d := range digests {
			found, err := rep.Artifacts.CheckPaced(ctx, []artifact.Digest{d}, pause)
			if ctx.Err() != nil {
				return sector, ctx.Err()
			} else if err != nil {
				failure = err
			}
			rep.noteDamage(found)
		}
		sector = (sector + 1) % checkSectors
		if err := rep.Artifacts.SetCheckPosition(sector); err != nil || read >= smallStepBytes {
			return sector, cmp.Or(err, failure)
		}
	}
	return sector, failure
}

// sectorsFrom returns the referenced artifacts of the sectors that one step may read.
func (rep *Replica) sectorsFrom(first uint32) (sectors [stepSectorsMax]map[artifact.Digest]bool) {
	for i := range sectors {
		sectors[i] = map[artifact.Digest]bool{}
	}
	rep.Machine.View(func(s *fsm.State) {
		s.References(func(_ fsm.ArtifactKind, d fsm.Digest) {
			if i := (sectorOf(artifact.Digest(d)) + checkSectors - first) % checkSectors; i < stepSectorsMax {
				sectors[i][artifact.Digest(d)] = true
			}
		})
	})
	return sectors
}

// noteDamage starts the repair of what a check has found, and reports whether there is anything to repair.
func (rep *Replica) noteDamage(found artifact.Checked) bool {
	if len(found.Corrupt) > 0 {
		rep.Logger.Warn("the check has found damaged files", "count", len(found.Corrupt))
	}
	if len(found.Corrupt)+len(found.Missing) == 0 {
		return false
	}
	rep.Inventory.swapStale(true)
	rep.KeysChanged()
	return true
}

// Check reads every artifact that the state refers to at full speed, and waits briefly for the repair of the missing and
// damaged artifacts.
func (rep *Replica) Check(ctx context.Context) error {
	found, err := rep.Artifacts.Check(ctx, slices.Collect(maps.Keys(rep.Referenced())))
	if err == nil && rep.noteDamage(found) {
		_, err = rep.Count(ctx)
	}
	return err
}
