package jobplan

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/scheduler/costmodel"
)

// RecordOf returns what the log has recorded about the memory of a registered job.
func RecordOf(j *fsm.Job) registered.Record {
	return registered.Record{WitnessBytes: int64(j.WitnessBytes), MemoryBytes: int64(j.MemoryBytes), BaseBytes: int64(j.SplitProfile.BaseBytes)}
}

// SchedulerPlans returns the planner's list for the scheduler.
func SchedulerPlans(list []engine.ClusterPlan) (plans costmodel.Plans) {
	for i := range list {
		p := &list[i]
		hostBytes := make([]uint64, len(p.HostBytes))
		for k, bytes := range p.HostBytes {
			hostBytes[k] = uint64(bytes)
		}
		plans = append(plans, costmodel.DevicePlan{
			Name: costmodel.PlanName{Key: uint32(p.Key), Mode: uint32(p.Mode.Bits())},
			Use:  useOf(p.Mode), TakesWitness: p.Mode.HoldsPartialLDE(), Slowdown: p.Slowdown, Even: p.Even,
			HostBytes: hostBytes, GPUBytes: uint64(p.GPUBytes), BlockBytes: uint64(p.BlockBytes), AllBlocksBytes: uint64(p.AllBlocksBytes),
			KeyCells: p.KeyCells, SharesKey: p.SharesKey,
		})
	}
	return plans
}

func useOf(m engine.Mode) costmodel.Use {
	switch {
	case m.Split && m.Frugal:
		return costmodel.AsFrugalCoordinator
	case m.Split:
		return costmodel.AsMember
	case m.GPU:
		return costmodel.OnGPU
	}
	return costmodel.OnCPU
}
