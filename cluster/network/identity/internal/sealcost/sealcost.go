package sealcost

// These are the parameters that RFC 9106, section 4, recommends for machines that cannot spare
// 2 GiB. The product never changes them.
var (
	Passes    uint32 = 3
	MemoryKiB uint32 = 64 << 10
	Lanes     uint32 = 4
)
