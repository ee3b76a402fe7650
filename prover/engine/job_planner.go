package engine

import (
	"runtime/debug"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/stark"
)

// planner gives each attempt of a job its plan, and the memory for that plan.
type planner interface {
	// choose returns the wanted mode, or the mode to fall back on if the wanted mode is ruled out.
	choose(want Mode) Mode
	// fitsAlone reports whether this process could make the proof without its group.
	fitsAlone() bool
	// blocks returns how many blocks of rows a participant may hold in a split with 2^logShards shards, and how many blocks
	// there are. Both are 0 if there is no limit.
	blocks(logShards int) (allowed, all int)
	// admit reserves the memory for an attempt, or refuses the attempt. It is called before the traces are supplied.
	admit(Mode) (StageHook, error)
	// release ends the reservation of the latest attempt. It may be called again.
	release()
}

func (j *Job) newPlanner(o Options) planner {
	if j.Plan != nil {
		return givenPlan{j.Plan.Mode, j.Key}
	}
	dims := Dimensions{
		Sys: j.Key.Sys, Statement: j.Statement, Workers: o.CPU().Workers(), Keys: j.Key.Kind(),
		Traces: j.Traces.Memory(), OtherBytes: j.OtherBytes, KeySetupInOtherBytes: true, BuiltIn: j.Policy == BuiltIn,
	}
	return &limitPlanner{dims: dims, key: j.Key, options: o, heapLimit: debug.SetMemoryLimit(-1)}
}

// givenPlan is the planner of a job whose caller has chosen the plan, and has reserved its memory.
type givenPlan struct {
	mode Mode
	key  *Key
}

func (p givenPlan) choose(want Mode) Mode {
	m := Mode{Frugal: p.mode.Frugal, GPU: p.mode.GPU && want.GPU}
	if p.mode.Split && want.Split {
		m.Split = true
		m.LogShards = want.LogShards
	}
	return m
}

func (givenPlan) fitsAlone() bool               { return true }
func (givenPlan) blocks(int) (allowed, all int) { return 0, 0 }
func (givenPlan) admit(Mode) (StageHook, error) { return func(stark.Stage) {}, nil }

// release frees the cosets of a divided key, which the memory of a key does not include.
func (p givenPlan) release() { p.key.Shrink() }

// limitPlanner chooses the fastest plan that fits Options.MemoryLimit, and keeps the whole process within that limit.
type limitPlanner struct {
	dims      Dimensions
	key       *Key
	options   Options
	heapLimit int64 // of the garbage collector before the job
}

func (p *limitPlanner) choose(want Mode) Mode {
	return p.dims.Plans(want).Choose(p.options.MemoryLimit).Mode
}

func (p *limitPlanner) fitsAlone() bool {
	return Fits(p.dims.Plans(Mode{}).Smallest().Footprint.Peak, p.options.MemoryLimit)
}

func (p *limitPlanner) blocks(logShards int) (allowed, all int) {
	if p.options.MemoryLimit == 0 {
		return 0, 0
	}
	memory := p.dims.ParticipantMemory(logShards)
	return memory.MaxBlocks(p.options.MemoryLimit), memory.Blocks
}

func (p *limitPlanner) admit(m Mode) (StageHook, error) {
	dims, o := &p.dims, &p.options
	f := dims.Footprint(m)
	if o.FreeMemory != nil {
		o.FreeMemory(m, f.Peak)
	}
	var file int64 // The heap must leave memory for the files that are mapped.
	if cache := KeyCache(p.key.Key); cache != nil {
		file = definition.ValuesBytes(p.key.Sys)
		if cache.Bytes() > dims.KeyBytes(m) {
			cache.Shrink()
		}
	}
	takesOver := dims.Traces.TakenOver(m)
	if !takesOver {
		file += dims.Traces.MappedBytes
	}
	// Most built-in proofs are so short that the collections which hold a process to its predicted peak would slow them down.
	holdsPeak := o.KeepMemory && !m.HoldsPartialLDE() && !dims.BuiltIn
	if holdsPeak && admission.KeptPeak(f) <= o.MemoryLimit {
		return admission.RetainWithinPeak(f, file, o.MemoryLimit), nil
	}
	for stage := range f.Mapped {
		f.Mapped[stage] += file
	}
	recycles := o.KeepMemory && !m.Frugal && (takesOver || (m.Split && dims.Traces.InPlace))
	if !takesOver && !recycles {
		return Admit(f, o.MemoryLimit, o.KeepMemory)
	}
	if err := CheckMemory(f.Peak, o.MemoryLimit); err != nil {
		return nil, err
	}
	if recycles {
		return admission.Recycle(f, dims.Traces.HeldBytes, o.MemoryLimit), nil
	}
	return admission.ResetAndMinimize(f, o.MemoryLimit), nil
}

// release lifts the limit that an attempt has put on the heap, which must not slow other work down.
func (p *limitPlanner) release() {
	if p.options.KeepMemory && p.options.MemoryLimit != 0 {
		debug.SetMemoryLimit(p.heapLimit)
	}
}
