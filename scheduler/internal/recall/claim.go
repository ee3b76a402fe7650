package recall

import "time"

// Claim asks for the devices of some helpers. Helpers and groups are named by their indexes in the State.
//
// A claim either asks for a number of devices (Devices), or says what each set of devices would gain (Uses).
type Claim struct {
	Reason Reason
	Job    Job
	// Candidates are the helpers whose devices would serve the job, including helpers that are already leaving.
	Candidates []int
	// Quotas has, for each group, the number of members that this claim must leave it. It may be nil.
	Quotas []int

	// Devices is the number of devices that the job wants. With AllOrNone, fewer are useless.
	Devices   int
	AllOrNone bool
	// TenantDevicesLeft is the number of further devices that the job's tenant may use. It limits Devices, except
	// for the devices that the same tenant gives up.
	TenantDevicesLeft int

	// Uses is offered candidates that can be recalled together, cheapest first. It predicts what the job gains
	// from some of them, and may return several alternatives. It must have no side effects. The offer may end before the
	// candidates do (offerMax), so the job must be able to use each candidate.
	Uses func(offered []int) []Use
}

// Job describes the job that makes a claim.
type Job struct {
	Tenant string
	Class  int // 0 is the most urgent class
}

// Use is a set of helpers, and the time that a job saves with their devices.
type Use struct {
	Helpers []int
	Gain    time.Duration
}

// Reason says why a job wants devices. Claims are served in the order of their reasons.
type Reason uint8

const (
	// Gather is for a job that fits no single device, and for whose group these devices are held.
	Gather Reason = iota
	// TenantLimit is for such a job if its own tenant's helpers exhaust the tenant's limit on devices.
	TenantLimit
	// Recruit is for a long job that is about to begin, and would begin with its share of the devices.
	Recruit
	// Waiting is for queued jobs that find no free device.
	Waiting
	// Hedge is for a second attempt at a late job.
	Hedge
	// SmallDevices is for a queued job that would finish sooner on several small devices than by waiting for a large one.
	SmallDevices
	// Share is for a running proof that has less than its share of the devices.
	Share
)

// rule says what a claim may cost the groups that lose the helpers.
type rule struct {
	text string
	// overloads lets the claim leave a group with more blocks than fit its memory.
	overloads bool
	// sparesNearlyDone leaves a helper alone that is about to finish, unless the claim's job is more urgent.
	sparesNearlyDone bool
	// mustPay demands a gain that exceeds the delay of those groups.
	mustPay bool
	// waitsForLeaving postpones the claim while any helper is leaving, because its gain was predicted for a division of
	// the devices that is about to change. A claim that is stated again is therefore not served twice.
	waitsForLeaving bool
}

var rules = [...]rule{
	Gather:       {text: "a job that fits no single device needs a group", overloads: true},
	TenantLimit:  {text: "another job of the tenant needs a group", overloads: true},
	Recruit:      {text: "another proof gains more from the device", mustPay: true},
	Waiting:      {text: "another job is waiting for the device", overloads: true, sparesNearlyDone: true},
	Hedge:        {text: "a late job needs the device for a second attempt", overloads: true, sparesNearlyDone: true},
	SmallDevices: {text: "another job needs a group, because every device that holds it is busy", sparesNearlyDone: true, waitsForLeaving: true},
	Share:        {text: "another proof has less than its share of the devices", mustPay: true, waitsForLeaving: true},
}

// String returns the text that the job of a recalled helper is shown.
func (r Reason) String() string { return rules[r].text }

// Allows reports whether a claim with this reason may take the helper from its group, whatever that would gain.
func (r Reason) Allows(j Job, h Helper, g Group) bool {
	rule := rules[r]
	if rule.sparesNearlyDone && h.NearlyDone && j.Class >= g.Job.Class {
		return false
	}
	if !rule.overloads {
		return g.Capacity-h.Capacity >= g.Blocks
	}
	return g.CanFinishWithout(h, r == Waiting && j.Class == 0)
}
