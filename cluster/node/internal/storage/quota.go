package storage

import "rpp-node/cluster/config"

// quotaBytes converts store.quota, in which 0 means that only the minimum free space limits the store.
func quotaBytes(quota config.Bytes) int64 {
	if quota == 0 {
		return 1 << 60
	}
	return int64(quota)
}

// SetQuota replaces the limit on the size of all artifacts.
func (st *Stores) SetQuota(quota config.Bytes) { st.Artifacts.SetQuota(quotaBytes(quota)) }
