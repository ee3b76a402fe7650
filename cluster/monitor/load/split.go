package load

import (
	"errors"

	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// Split is what the scheduler knew about dividing a job among workers.
type Split struct {
	// Profile is absent for a built-in family, because the job's key determines it.
	Profile    RecordedSplitProfile `json:"shape,omitzero"`
	WorkersMax int                  `json:"workers_max,omitempty"` // that its tenant allowed
	// The size of a registered circuit's witness is in one of these fields.
	StoredBytes   uint64 `json:"stored_bytes,omitempty"`
	AttachedBytes uint64 `json:"attached_bytes,omitempty"`
}

// RecordedSplitProfile is a costmodel.SplitProfile.
type RecordedSplitProfile struct {
	Blocks      int     `json:"blocks"`
	BaseBytes   uint64  `json:"seat_bytes"`
	BlockBytes  uint64  `json:"block_bytes"`
	ThreadBytes uint64  `json:"thread_bytes"`
	Repeated    float64 `json:"repeated"`
	Extension   float64 `json:"extension"`
	WireBytes   uint64  `json:"wire_bytes"`
}

// SplitProfileOf returns the zero profile for a job that the scheduler never splits.
func SplitProfileOf(h costmodel.SplitProfile) RecordedSplitProfile {
	if !h.Valid() {
		return RecordedSplitProfile{}
	}
	return RecordedSplitProfile(h)
}

// Describe sets the fields of a job that decide how it is split.
func (s Split) Describe(j *scheduler.Job) {
	j.SplitProfile, j.DevicesMax, j.InputBytes, j.AttachedBytes = costmodel.SplitProfile(s.Profile), s.WorkersMax, s.StoredBytes, s.AttachedBytes
}

func (s Split) check() error {
	const witnessBytesMax = 1 << 40
	err := errors.Join(within("workers_max", s.WorkersMax, 0, MaxDevices),
		within("stored_bytes", s.StoredBytes, 0, witnessBytesMax), within("attached_bytes", s.AttachedBytes, 0, witnessBytesMax))
	if s.Profile != (RecordedSplitProfile{}) && !costmodel.SplitProfile(s.Profile).Valid() {
		err = errors.Join(err, errors.New("shape: blocks must be a power of two from 2 to 32, repeated and extension must be fractions "+
			"whose sum is at most 1, and no size may exceed 2^50 bytes"))
	}
	return err
}

// basicSplitMax is the largest split_max of the basic form.
const basicSplitMax = 4

// Basic returns the line in the form that 0.3.0 and earlier have stored, without the split and with small groups. The keys
// of stored lines depend on this form.
func (l Line) Basic() Line {
	if l.Job != nil {
		l.Job = new(*l.Job)
		l.Job.Split = Split{}
	}
	if l.Fleet != nil {
		l.Fleet = new(*l.Fleet)
		l.Fleet.Limits.SplitMax = min(l.Fleet.Limits.SplitMax, basicSplitMax)
	}
	return l
}
