package gpusize

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/flat"
	"rpp-node/prover/system"
)

// scratchCells bounds the registers of all rows that are evaluated at once: about a large GPU's cache. A large table of a
// user's circuit may take more.
const scratchCells = 12 << 20 / field.ElemWords

// Bounds on the rows that one launch of the interpreter evaluates for a user's circuit.
const (
	// busyRows keep a GPU faster than a CPU, however many registers a program has.
	busyRows = 1 << 12
	// launchInstructions take a fraction of a second. The driver of a display ends a kernel after a few seconds.
	launchInstructions = 3 << 32 / (field.ElemWords * field.ElemWords)
	// The registers may take one part in registerShare of the size of the extended trace, if that is more than scratchCells.
	registerShare = 8
)

// GroupRows are the rows that one group of the interpreter evaluates.
const GroupRows = Group * Rows

// RegisterCells is the size of the buffer for a program's registers in a launch of so many rows.
func RegisterCells(registers, rows int) int { return (rows + Rows - 1) / Rows * Rows * registers }

// LaunchRows is the most rows of a table that one launch of the interpreter evaluates. A user's circuit gets enough
// threads to fill the GPU, as far as the bounds on time and memory allow.
func LaunchRows(j *shard.Job, table int, p *flat.Program) int {
	most := registerBudget(j, table, p.Registers) / p.Registers
	if j.Sys.Custom != nil {
		most = min(most, max(busyRows, launchInstructions/(len(p.Code)/4+1)))
	}
	return GroupRows * max(1, most/GroupRows)
}

// registerBudget is the cells that a launch may use for a program with so many registers.
func registerBudget(j *shard.Job, table, registers int) int {
	if j.Sys.Custom == nil {
		return scratchCells
	}
	m := &j.Round(system.Main).Mats[table]
	filling := min(FillThreads*Rows*registers, m.Width<<j.LDELog(m)/registerShare)
	return max(scratchCells, filling, busyRows*registers)
}

// usedScratchCells bounds the part of scratchCells that the programs of a table use.
func usedScratchCells(j *shard.Job, table int) (most int) {
	if j.Programs == nil {
		return scratchCells
	}
	for _, p := range j.Programs.OnGPU(table) {
		most = max(most, RegisterCells(p.Flat().Registers, 1<<j.LogQuotient(table)))
	}
	return min(most, scratchCells)
}

// programCells bounds the buffers with which the interpreter evaluates a table, beyond scratchCells. For a job
// without programs, it estimates them from the circuit.
func programCells(j *shard.Job, table int) int {
	logCosets, period := j.Sys.Layout.Tables[table].LogChunks, 0
	if j.Plan.Even { // the samples lie in every coset
		logCosets = j.Sys.LogExtension(table)
	}
	for _, column := range j.Periodic.Of(table) {
		period = max(period, len(column))
	}
	periodic := period * len(j.Periodic.Of(table)) * (1 + 1<<logCosets)
	operations := int(capability.Operations(j.Sys, table)) // This also bounds the scalars.
	cells := func(code, scratch, outputs int) int {
		return code + operations + max(scratch-scratchCells, 0) + outputs*j.Sys.Ext.D<<logCosets + periodic
	}
	rows := 1 << j.LogQuotient(table)
	if j.Programs == nil {
		const operationWords = 8 // at most two instructions
		registers := flat.Selectors + engine.LiveVectors(j.Sys, &j.Sys.Circuit.Tables[table])
		return cells(operationWords*operations, min(registerBudget(j, table, registers), RegisterCells(registers, rows)), operations)
	}
	most := 0
	for _, p := range j.Programs.OnGPU(table) {
		code := p.Flat()
		most = max(most, cells(len(code.Code), RegisterCells(code.Registers, min(LaunchRows(j, table, code), rows)), p.Outputs()))
	}
	return most
}
