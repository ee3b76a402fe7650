package identitytest

import "rpp-node/cluster/network/identity/internal/sealcost"

// SealCheaply makes this process seal root CAs with 64 KiB of Argon2id memory instead of 64 MiB,
// which saves about 0.3 s of CPU time for each root that a test seals or opens. Call it from
// TestMain or init. The tests of cluster/network/identity and cluster/test/process use the real cost.
func SealCheaply() { sealcost.MemoryKiB = 64 }
