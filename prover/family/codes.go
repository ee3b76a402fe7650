package family

import "rpp-node/prover/engine"

// These codes of a rejection apply only to the families. Package proving has the complete list.
const (
	CodeVariant    engine.Code = "J003-variant"
	CodeProfile    engine.Code = "J004-profile"
	CodeChain      engine.Code = "J007-chain-id"
	CodeHeights    engine.Code = "J010-heights"
	CodeFloor      engine.Code = "J011-below-floor"
	CodeStatement  engine.Code = "J012-statement"
	CodeMinVersion engine.Code = "J013-min-version"
)
