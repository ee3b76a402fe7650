package p3

import (
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/lint"
)

// The packages that declare these types are not public, so a program names the types through this package.
type (
	// FRIParams are the parameters of the low-degree test. [DefaultFRI] returns the usual values.
	FRIParams = fri.Params
	// ChallengerState is the state from which the transcript of a [Statement] starts.
	ChallengerState = challenger.State
	// WeaknessError refuses a circuit that can leak a witness or prove a false statement.
	WeaknessError = weakness.Error
	// WeaknessName is a name that [Config.AcceptWeaknesses] can list.
	WeaknessName = weakness.Name
	// FindingCode names the kind of a [Finding].
	FindingCode = lint.Code
	// FindingPart is the part of a table in which a [Finding] has its place.
	FindingPart = lint.Part
	// FindingSeverity is "error" or "warning".
	FindingSeverity = lint.Severity
)
