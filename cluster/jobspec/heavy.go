package jobspec

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

// The limits of a user's job in the releases before fsm.HeavyVersion.
const (
	lightCells        = 1 << 31
	lightWitnessBytes = 16 << 30
	lightWireBytes    = 1 << 30
)

// VersionOfJob returns the log version that a worker must know to take part in a job of this size. It is 0 if the size
// is no obstacle for any release.
func VersionOfJob(j *fsm.Job) uint32 {
	if j.IsRegistered() && isHeavy(j.Cells, j.WitnessBytes) || j.SplitProfile.WireBytes > lightWireBytes {
		return fsm.HeavyVersion
	}
	return 0
}

func isHeavy(cells, witnessBytes uint64) bool {
	return cells > lightCells || witnessBytes > lightWitnessBytes
}

// FitVersion adapts a submission to the log version in force. It refuses a job whose proof an older voter would reject
// for its size. It keeps a job whole if an older leader could split it among workers that cannot pass its quotient on.
func FitVersion(c *fsm.SubmitJob, inForce uint32) error {
	if inForce >= fsm.HeavyVersion {
		return nil
	}
	if c.IsRegistered() && isHeavy(c.Cells, c.WitnessBytes) {
		return fault.New(fault.CodeNotFinalised, "the cluster uses log version %d, but a job with more than %d cells or %d GiB of traces requires version %d",
			inForce, lightCells, lightWitnessBytes>>30, fsm.HeavyVersion)
	}
	if c.SplitProfile.WireBytes > lightWireBytes {
		c.SplitProfile = fsm.StoredSplitProfile{Blocks: 1}
	}
	return nil
}
