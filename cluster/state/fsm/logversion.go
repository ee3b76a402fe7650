package fsm

// Each constant is the log version that introduced a feature or a rule. The numbers must not change, because old log
// entries must replay with the same result. The constants for versions 5 and later are declared with their features.
const (
	finaliseVersion      = 2 // a Finalise enables a later log version
	clockJumpsVersion    = 2 // one command cannot advance the clock far (clock.go)
	keyEpochsVersion     = 2 // jobs record their key epoch, and keys end with their grace period (epoch.go)
	nodeIDCheckVersion   = 2 // an existing member's public key must match its ID, as a new member's must
	signingLeavesVersion = 2 // the spent leaves of validators' keys are recorded (signingleaf.go)
	incidentsVersion     = 2 // incidents and quarantined witnesses (incident.go, witness.go)

	dualControlVersion = 3 // dangerous commands can require approval (dualcontrol.go)

	poolsVersion          = 4 // pools of workers, and a separate limit on workers (pool.go)
	fixedRolesVersion     = 4 // a member's role cannot change
	orphanedTokensVersion = 4 // removing a member invalidates the join tokens that it created
	unusedKeysVersion     = 4 // a validator cannot reuse a key or VRF root of its recorded registrations
	recoveryInfoVersion   = 4 // the state has a recoveryInfo (recoveryinfo.go)
	circuitMinimumVersion = 4 // the cluster can require a minimum circuit version (minversion.go)
	rewindVersion         = 4 // the clock can be set back (rewind.go)
	updateMemberVersion   = 4 // the command UpdateMember
	revokeStrangerVersion = 4 // the command RevokeStranger
)
