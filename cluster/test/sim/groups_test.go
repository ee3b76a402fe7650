package sim

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// TestGroupSeeds runs large proving groups, and jobs that fit no single device. A few seeds do not meet the rare paths.
func TestGroupSeeds(t *testing.T) {
	required := seenOversizedTakeOver
	if testenv.InGate() {
		required = seenFailedCheck
	}
	runMode(t, modeSeeds(t, 20), Seams{Groups: true}, "-sim.groups", seenLargeGroup, required)
}

// These runs meet rare situations, which the first seeds of their modes miss. They were chosen for their trouble, so they
// may have findings.
func TestRareSituations(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct {
		seed  uint64
		seams Seams
	}{
		"a group receives its witness while the voters are stopped":                    {65, Seams{Groups: true, unvaried: true}},
		"the voters stop before a helper's coordinator has reconnected":                {444, Seams{Groups: true}},
		"a worker returns after it has declined a job during a drain":                  {78, Seams{Mixed: true}},
		"one tenant's consensus jobs fill a small queue":                               {201, Seams{Mixed: true, unvaried: true}},
		"a proof could grow while its tenant waits for a group":                        {164, Seams{Groups: true}},
		"a helper returns after its group has been filled up":                          {289, Seams{Groups: true, unvaried: true}},
		"a proof grows while another job waits for its takeover":                       {678, Seams{Groups: true}},
		"a helper is recalled while it is cut off from the leader":                     {549, Seams{Groups: true, unvaried: true}},
		"a suspected job looks for a device while a group is forming":                  {595, Seams{Groups: true}},
		"a job that may not be split is ahead of a job that may":                       {1208, Seams{Groups: true}},
		"a helper on the coordinator's own worker takes over":                          {735, Seams{Groups: true}},
		"a group loses all helpers shortly before its predicted end":                   {875, Seams{Groups: true}},
		"the helpers of a hung coordinator are paused in turns":                        {932, Seams{Groups: true}},
		"a thief is idle but still holds a cancelled job's witness":                    {682, Seams{Mixed: true}},
		"a new leader adopts a joined proof that needs a whole GPU":                    {193, Seams{Mixed: true}},
		"a forming group must replace a device while another is reserved":              {504, Seams{Groups: true}},
		"an adopted proof loses its helpers":                                           {253, Seams{Groups: true}},
		"a suspected job has finished while its worker was cut off":                    {1527, Seams{Groups: true}},
		"a worker that cannot open a proof vanishes":                                   {900758, Seams{Groups: true}},
		"a part that seemed short outlasts an election":                                {900767, Seams{Groups: true}},
		"a consensus job follows a backfill in one step":                               {901743, Seams{Groups: true}},
		"a coordinator returns just after its rival has crashed":                       {901697, Seams{Groups: true}},
		"a coordinator hangs before an election and its first join":                    {1000105, Seams{Groups: true}},
		"a group of an older release loses its connections":                            {1000209, Seams{Groups: true}},
		"a new leader is suspended before it hears callers and workers":                {1001395, Seams{Groups: true}},
		"a new leader adopts a coordinator that has hung for long":                     {1000325, Seams{Mixed: true}},
		"a new leader adopts a hedge that hung before its first join":                  {1000385, Seams{Mixed: true}},
		"a new leader first hears from a helper of an ended group":                     {1003198, Seams{Groups: true}},
		"a group needs the worker that has forged its proof":                           {1012785, Seams{Groups: true}},
		"a helper could take a GPU whose other slot downloads a witness":               {1010089, Seams{Mixed: true}},
		"a group returns after its takeover has failed":                                {1020123, Seams{Groups: true}},
		"a backfill is measured against helpers that have finished":                    {1020211, Seams{Groups: true}},
		"one worker vanishes twice during a long proof":                                {1021172, Seams{Groups: true}},
		"one tenant has every ordinary place of a small queue":                         {1020784, Seams{Mixed: true}},
		"a successor declines because nobody has joined it":                            {1030257, Seams{Groups: true}},
		"a caller leaves during its feed, soon after a suspension":                     {1032092, Seams{Groups: true}},
		"a held device is offered a backfill during a pause":                           {1030664, Seams{Mixed: true}},
		"a backfill changes the best devices for the forming group":                    {1030915, Seams{Groups: true}},
		"helpers that never got their witness reconnect to a new leader":               {1031254, Seams{Groups: true}},
		"a hung coordinator loses one of its first helpers late":                       {1032923, Seams{Groups: true}},
		"a helper reconnects after its coordinator was pre-empted":                     {1040175, Seams{Groups: true}},
		"a long consensus job could pre-empt a device before its group reconnects":     {1041313, Seams{Groups: true}},
		"a GPU's sample is due while all other workers have long parts":                {1040125, Seams{Mixed: true}},
		"a single worker hangs with a long job that it proves alone":                   {1041722, Seams{Groups: true}},
		"the coordinator of a short proof hangs before its first heartbeat":            {1042024, Seams{Groups: true}},
		"a job recalls a helper, and then prefers a faster device to the idle devices": {1042201, Seams{Groups: true}},
		"a lease expires during a job that takes slightly more than a lease period":    {1042231, Seams{Groups: true}},
		"a new leader adopts a hung coordinator that is faster than predicted":         {2001883, Seams{Groups: true}},
		"a worker forges proofs of a job that avoids all members of a spoiled group":   {2002373, Seams{Groups: true}},
		"a coordinator is blamed for its hung helper, and then finishes another split": {1061782, Seams{Groups: true}},
		"a helper joins an attached proof that already hangs":                          {1061960, Seams{Groups: true}},
		"a hung coordinator loses all helpers, and others join it":                     {1070193, Seams{Groups: true}},
		"a new leader adopts and loses helpers in turns":                               {1085036, Seams{Groups: true}},
		"a slow helper has blocks that no other member can hold":                       {1085078, Seams{Groups: true}},
		"a group returns after a new leader has seen its takeover fail":                {1094299, Seams{Groups: true}},
		"a takeover needs a helper that is paused":                                     {1202034, Seams{Groups: true}},
		"all members of a new group restart before they have the witness":              {1203122, Seams{Groups: true}},
		"a helper returns just after the worker of a new attempt has crashed":          {1206505, Seams{Groups: true}},
		"the coordinator of an overloaded group hangs":                                 {1209034, Seams{Groups: true}},
		"a coordinator is quarantined before its helper has started":                   {1211087, Seams{Groups: true}},
		"a group is cut off from the leader while it receives its traces":              {1213608, Seams{Groups: true}},
		"a coordinator returns with a helper just after their takeover was granted":    {1216895, Seams{Groups: true}},
		"a hung coordinator's only helper is replaced between two heartbeats":          {1218485, Seams{Groups: true}},
		"a group of an older release is pre-empted before an upgrade":                  {1223113, Seams{Groups: true}},
		"two successors of an older release lose their traces":                         {1229495, Seams{Groups: true}},
		"one step refuses a helper and recalls another":                                {827078, Seams{Groups: true}},
		"a tenant at its limit recalls its own helper":                                 {1606, Seams{Groups: true}},
		"an adopted group has too few helpers left":                                    {810115, Seams{Groups: true}},
		"a proof on a held device is about to be joined":                               {810331, Seams{Groups: true}},
		"a new leader adopts an overdue proof that needs a whole GPU":                  {820237, Seams{Mixed: true}},
		"an adopted part waits for its GPU beyond its time limit":                      {822593, Seams{Mixed: true}},
		"a proof is rejected during an upgrade":                                        {700604, Seams{Groups: true}},
		"another proof is rejected during an upgrade":                                  {700702, Seams{Groups: true}},
		"two coordinators of one proof hang":                                           {700790, Seams{Groups: true}},
		"only helpers have the traces after an election":                               {700099, Seams{Groups: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, v := range Run(c.seed, c.seams, nil).Violations {
				t.Error(v)
			}
		})
	}
}

// TestOracleNoticesBugsOfGroups plants one bug at a time.
func TestOracleNoticesBugsOfGroups(t *testing.T) {
	testenv.Long(t)
	withoutSplitProfile := misread(func(j *scheduler.Job) { j.SplitProfile = costmodel.SplitProfile{} })
	for _, c := range []struct {
		name  string
		seams func() Seams
		words string
	}{
		{"two oversized jobs wait for each other", wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler { return &deadlocking{Scheduler: s} }), "stuck: job"},
		{"an oversized job waits for a large device", withoutSplitProfile, "while a group is idle"},
		{"a job that fits a device is split while others wait", misread(func(j *scheduler.Job) {
			if j.SplitProfile.BlockBytes > 0 {
				j.MemoryBytes = 1 << 40
			}
		}), "jobs wait"},
		{"a hold never ends", wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler {
			return possessive{s, map[scheduler.DeviceID]bool{}}
		}), "is held idle"},
		{"blocks seem smaller than they are", misread(func(j *scheduler.Job) { j.SplitProfile.BlockBytes /= 2 }), "has the memory for"},
		{"a job's limit is ignored", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			switch e := e.(type) {
			case scheduler.JobAccepted:
				e.Job.DevicesMax = 0
				return e
			case scheduler.JobChanged:
				return scheduler.Tick{}
			}
			return e
		}), "the job's limit"},
		{"a tenant's limit is ignored", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if _, ok := e.(scheduler.TenantsChanged); ok {
				return scheduler.Tick{}
			}
			return e
		}), "the tenant's limit"},
		{"admission looks only at single devices", wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler { return solitary{s} }), "though a group holds it"},
		{"the whole group is blamed", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if a, ok := e.(scheduler.Audited); ok {
				return scheduler.Audited{Participants: a.Participants, Faulty: a.Participants}
			}
			return e
		}), "has never lied"},
		{"a voter proves every spoiled job", wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler { return referring{s} }), "which no device holds"},
		{"an attached job never gets a device", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if _, ok := e.(scheduler.CallerSeen); ok {
				return scheduler.Tick{}
			}
			return e
		}), "is left waiting"},
		{"the caller feeds a helper", wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler {
			return misdirecting{s, map[scheduler.JobID]scheduler.Grant{}}
		}), "is sent to a helper"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(plantedSeeds / 10) {
				seams := c.seams()
				seams.Groups = true
				if o := Run(seed, seams, nil); says(c.words)(&o) {
					t.Logf("caught by seed %d", seed)
					return
				}
			}
			t.Errorf("not caught by %d seeds", plantedSeeds/10)
		})
	}
}

func wrapped(wrap func(*scheduler.Scheduler) leaderstate.Scheduler) func() Seams {
	return func() Seams { return Seams{Scheduler: wrap} }
}

// misread changes what the scheduler is told about each job.
func misread(change func(*scheduler.Job)) func() Seams {
	return rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
		if a, ok := e.(scheduler.JobAccepted); ok {
			change(&a.Job)
			return a
		}
		return e
	})
}

// deadlocking keeps every second worker for the next oversized job, if the job before it has not ended.
type deadlocking struct {
	*scheduler.Scheduler
	last scheduler.JobID
}

func (s *deadlocking) Step(now time.Time, e scheduler.Event) (actions []scheduler.Action) {
	if a, ok := e.(scheduler.JobAccepted); ok && !s.HasDeviceFor(a.Job.MemoryBytes, 0) {
		_, unfinished := s.Job(s.last)
		for i, d := range s.View().Devices {
			if unfinished && i%2 == 0 {
				actions = append(actions, s.Scheduler.Step(now, scheduler.Drain{Worker: d.Worker, On: true})...)
			}
		}
		s.last = a.Job.ID
	}
	return append(actions, s.Scheduler.Step(now, e)...)
}

// possessive shows an idle device as held if it has ever been held.
type possessive struct {
	*scheduler.Scheduler
	held map[scheduler.DeviceID]bool
}

func (s possessive) View() scheduler.View {
	v := s.Scheduler.View()
	for i, d := range v.Devices {
		if s.held[d.ID] = s.held[d.ID] || d.Standing == scheduler.StandingHeld; s.held[d.ID] && d.Standing == "" && !busy(d) {
			v.Devices[i].Standing = scheduler.StandingHeld
		}
	}
	return v
}

type solitary struct{ *scheduler.Scheduler }

func (s solitary) Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict {
	a.SplitProfile = costmodel.SplitProfile{}
	return s.Scheduler.Admit(now, a)
}

func lightened(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
	if submit, ok := c.(*fsm.SubmitJob); ok {
		submit.Cells = min(submit.Cells, scheduler.AuditCellsMax)
	}
	return fsm.Apply(s, index, c)
}

type referring struct{ *scheduler.Scheduler }

func (s referring) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	actions := s.Scheduler.Step(now, e)
	if r, ok := e.(scheduler.Report); ok && r.InvalidProof {
		return slices.Insert(actions, 0, scheduler.Action(scheduler.RunReference{Job: r.Job}))
	}
	return actions
}

// misdirecting names the last participant of a group as the one that waits for the caller.
type misdirecting struct {
	*scheduler.Scheduler
	last map[scheduler.JobID]scheduler.Grant
}

func (s misdirecting) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	actions := s.Scheduler.Step(now, e)
	for _, a := range actions {
		if g, ok := a.(scheduler.Grant); ok {
			s.last[g.Job] = g
		}
	}
	return actions
}

func (s misdirecting) Job(id scheduler.JobID) (scheduler.JobView, bool) {
	v, ok := s.Scheduler.Job(id)
	if v.UnfedOn != "" {
		v.Unfed, v.UnfedOn = s.last[id].Fence, s.last[id].Worker
	}
	return v, ok
}
