package scheduler

import (
	"fmt"
	"strings"
)

// When the present workers cannot prove a job, need.go finds the obstacles, and this file puts them into words. The
// user sees the text, Need.Reason, when the job is refused or waits. It says what the job needs, what prevents that,
// and what to do about it.
//
// A job that fits no single device needs a group of devices, which divide the proof's blocks (ranges of extended rows)
// among them. The text depends on why there is no such group:
//
//	describeRules      a group would be possible without certain rules, or with more workers
//	describeMemory     the devices are too small for any group
//	describeLinks      a group exists, but its workers have failed to connect to each other
//	describeRejected   the job may not use some of the devices at all

// namedMax bounds the workers, or pairs of workers, that one list in a reason names.
const namedMax = 4

// ruleTexts has a clause and a remedy for each rule that can prevent a group. A clause is a format for one argument: a
// limit (%d), or the names of workers (%s).
var ruleTexts = []struct {
	rule           Obstacle
	clause, remedy string
}{
	{MaxWorkers, "its --max-workers is %d", "raise --max-workers"},
	{TenantDevices, "the tenant's limit on devices is %d", "raise the limit with 'rpp-node tenants set'"},
	{SplitMax, "limits.split_max is %d", "raise limits.split_max"},
	{NoSplits, "splits are not available on %s", "add workers that take part in splits"},
	{MissingFeature, "the hardware of %s lacks a feature that the circuit needs", "add workers that prove on their CPUs"},
	{OldVersion, "the software version of %s lacks the job's circuit", "upgrade those workers"},
	{OutboundOnly, "other nodes cannot connect to %s, which can only dial out", "open their API ports or correct their --advertise"},
	{OtherBuild, "the build of %s differs from the leader's", "run one build on the workers and the leader"},
}

// describeRules explains the obstacles in n. group is the group that could prove the job without those obstacles, and
// may include imaginary workers that stand for those to be added. For example:
//
//	the job needs 900 MiB on one device, or a group of 4 devices, but its --max-workers is 3, and there are too few
//	workers: raise --max-workers, and add 1 more worker of the present size
func (p *groups) describeRules(j *Job, n Need, group []*device) string {
	var clauses, remedies []string
	for _, text := range ruleTexts {
		if n.Obstacles&text.rule == 0 {
			continue
		}
		// The clause's argument is a limit on the group's size, or the workers' names if the rule is about workers.
		var subject any = p.sizeLimitByRule(text.rule, j)
		if text.rule&workerFaults != 0 {
			subject = p.excludedBy(text.rule, j, group)
		}
		clauses = append(clauses, fmt.Sprintf(text.clause, subject))
		remedies = append(remedies, text.remedy)
	}
	if more := len(p.hypotheticalWorkers(group)); more > 0 {
		clauses = append(clauses, "there are too few workers")
		remedies = append(remedies, "add "+plural(more, "more worker")+" of the present size")
	}
	return fmt.Sprintf("%s, but %s: %s", n.describeGroup(len(group)), strings.Join(clauses, ", and "), strings.Join(remedies, ", and "))
}

// whyNoCapacity explains why the device cannot be in any group for the job.
func (p *groups) whyNoCapacity(d *device, j *Job) string {
	for _, text := range ruleTexts {
		if p.excludingRules(d, j)&text.rule != 0 {
			return fmt.Sprintf(text.clause, d.worker.id)
		}
	}
	return fmt.Sprintf("%s has too little memory for a part of the proof", d.id)
}

// excludedBy names the workers that a rule keeps out of the group.
func (p *groups) excludedBy(rule Obstacle, j *Job, group []*device) string {
	var names []string
	named := map[WorkerID]bool{}
	for _, d := range group {
		// excludingRules tolerates another build on a worker of another software version, but it is named here too.
		excluded := p.excludingRules(d, j)&rule != 0 || rule == OtherBuild && d.build != p.s.config.Build
		if excluded && !named[d.worker.id] {
			names = append(names, string(d.worker.id))
			named[d.worker.id] = true
		}
	}
	return joinAbridged(names)
}

// describeRejected explains why the filter rejects some of the devices. It appends n.Reason, which is about the
// remaining devices.
func (n Need) describeRejected(f filter, devices []*device) string {
	var reasons []string
	for _, d := range devices {
		if why := f.whyRejected(d); why != "" {
			reasons = append(reasons, why)
		}
	}
	if n.Reason == "" {
		return joinAbridged(reasons) + ": add a worker that the job may use"
	}
	return joinAbridged(reasons) + "; among the other devices, " + n.Reason
}

func (n Need) describeGroup(devices int) string {
	return fmt.Sprintf("the job needs %d MiB on one device, or a group of %d devices", n.MemoryBytes>>20, devices)
}

func (n Need) describeLinks(pairs []Unreachable) string {
	var names []string
	for _, u := range pairs {
		names = append(names, fmt.Sprintf("%s to %s", u.From, u.To))
	}
	return fmt.Sprintf("%s, but connections have failed from %s: let the workers connect to each other's API ports", n.describeGroup(n.Devices), joinAbridged(names))
}

// describeMemory explains that the devices are too small for the job, however many there are. It suggests a device that
// can hold the whole proof. If smaller devices would do in a group, it also suggests the group that needs the least
// memory per device. For example, 8 blocks on at most 6 devices put 2 blocks on some device, so it suggests 4 workers
// with the memory for 2 blocks each.
func (p *groups) describeMemory(j *Job, n Need) string {
	text := fmt.Sprintf("no device has the %d MiB that the job needs: add a worker with more memory", n.MemoryBytes>>20)
	devicesMax := min(p.sizeLimit(j), j.SplitProfile.Blocks)
	if devicesMax < 2 {
		return text
	}
	blocksEach := (j.SplitProfile.Blocks + devicesMax - 1) / devicesMax
	var bytesEach uint64
	for _, d := range p.s.devices {
		bytesEach = max(bytesEach, j.leastMemberBytes(d, blocksEach))
	}
	if bytesEach < n.MemoryBytes {
		workers := (j.SplitProfile.Blocks + blocksEach - 1) / blocksEach
		text += fmt.Sprintf(", or have %d workers with at least %d MiB each", workers, bytesEach>>20+1)
	}
	return text
}

// describeUpgrade returns a further remedy for describeMemory's text, or "" if there is none. It names a worker whose
// device could hold the job if the worker's software were recent enough to know a smaller way to prove it.
func describeUpgrade(j *Job, present []*device) string {
	for _, d := range present {
		if bytes := j.bytesAfterUpgrade(d); bytes > 0 {
			return fmt.Sprintf(", or upgrade %s, which then needs only %d MiB", d.worker.id, bytes>>20)
		}
	}
	return ""
}

// joinAbridged joins the first namedMax names, and counts the rest.
func joinAbridged(names []string) string {
	if more := len(names) - namedMax; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:namedMax], ", "), more)
	}
	return strings.Join(names, ", ")
}
