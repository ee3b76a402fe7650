package packet

import "rpp-node/prover/field"

// These are the extensions by their element type.
var (
	extensions     = []*field.Ext{field.KoalaBear4, field.KoalaBear5, field.BabyBear4, field.BabyBear5}
	wideExtensions = []*field.Ext{field.BabyBear8, field.KoalaBear8}
)
