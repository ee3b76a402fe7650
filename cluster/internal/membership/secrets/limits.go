package secrets

const (
	// maxGossipKeysBytes is the size limit of the gossip key file.
	maxGossipKeysBytes = 1 << 10
)
