package family

import "rpp-node/prover/engine"

// These codes of a rejection apply only to the families. Codes are never reused. A rejection of the
// proof itself keeps the code of the verifier, V001 and on.
const (
	CodeVariant    engine.Code = "J003-variant"
	CodeProfile    engine.Code = "J004-profile"
	CodeChain      engine.Code = "J007-chain-id"
	CodeHeights    engine.Code = "J010-heights"
	CodeFloor      engine.Code = "J011-below-floor"
	CodeStatement  engine.Code = "J012-statement"
	CodeMinVersion engine.Code = "J013-min-version"
)

// Codes lists the codes with which Verifier.Judge rejects a file, in order.
func Codes() []engine.Code {
	return []engine.Code{
		engine.CodeFile, engine.CodeFamily, CodeVariant, CodeProfile, engine.CodeHash, engine.CodeField, CodeChain,
		engine.CodeFingerprint, engine.CodePublics, CodeHeights, CodeFloor, CodeStatement,
	}
}
