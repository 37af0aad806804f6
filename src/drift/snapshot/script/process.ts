/** Unit properties that stay the same from one run to the next. */
export const STABLE_UNIT_PROPERTIES = `LoadState UnitFileState Type User Group SupplementaryGroups DynamicUser UMask
  WorkingDirectory RootDirectory ExecStart ExecStartPre Environment Restart RestartUSec TimeoutStartUSec RuntimeMaxUSec
  WatchdogUSec LimitNOFILE LimitNOFILESoft LimitNPROC LimitFSIZE LimitAS LimitDATA LimitSTACK LimitMEMLOCK LimitCPU
  MemoryMax MemoryHigh MemoryLimit MemorySwapMax CPUQuotaPerSecUSec CPUAffinity AllowedCPUs TasksMax Nice Slice
  IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax OOMScoreAdjust ProtectSystem ProtectHome
  ReadOnlyPaths ReadWritePaths InaccessiblePaths PrivateTmp PrivateNetwork PrivateDevices NoNewPrivileges
  IPAddressDeny IPAddressAllow RestrictAddressFamilies AmbientCapabilities Requires FreezerState`.split(/\s+/);
