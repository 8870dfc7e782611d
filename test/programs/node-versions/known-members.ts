/**
 * The public modules, and the members of the replaced bindings, of all supported versions of Node together. A minor
 * version therefore passes when it receives a feature of a later major version.
 *
 * Before you add a name, read how Node's library uses it. Replace or reject it in programs/node/ if it can reach the
 * host's clock, random numbers, files, network or thread pool.
 */
export const KNOWN = {
  cares_wrap: `
    ChannelWrap .cancel .getHostByAddr .getServers .queryA .queryAaaa .queryAny .queryCaa .queryCname .queryMx
    .queryNaptr .queryNs .queryPtr .querySoa .querySrv .queryTlsa .queryTxt .setLocalAddress .setServers
    GetAddrInfoReqWrap GetNameInfoReqWrap QueryReqWrap canonicalizeIP convertIpv6StringToBuffer getaddrinfo
    getnameinfo strerror`,
  constants: `
    crypto fs internal os trace zlib`,
  contextify: `
    ContextifyScript .createCachedData .runInContext compileFunction compileFunctionForCJSLoader constants
    containsModuleSyntax makeContext measureMemory shouldRetryAsESM startSigintWatchdog stopSigintWatchdog
    watchdogHasPendingSigint`,
  credentials: `
    getTempDir getegid geteuid getgid getgroups getuid initgroups safeGetenv setegid seteuid setgid setgroups setuid`,
  crypto: `
    AESCipherJob .run Argon2Job .run CShakeJob .run ChaCha20Poly1305CipherJob .run CheckPrimeJob .run CipherBase
    .final .getAuthTag .init .initiv .setAAD .setAuthTag .setAutoPadding .update DHBitsJob .run DHKeyExportJob .run
    DSAKeyExportJob .run DhKeyPairGenJob .run DiffieHellman .computeSecret .generateKeys .getGenerator .getPrime
    .getPrivateKey .getPublicKey .setPrivateKey .setPublicKey DiffieHellmanGroup .computeSecret .generateKeys
    .getGenerator .getPrime .getPrivateKey .getPublicKey .setPrivateKey .setPublicKey DsaKeyPairGenJob .run ECDH
    .computeSecret .generateKeys .getPrivateKey .getPublicKey .setPrivateKey .setPublicKey ECDHBitsJob .run
    ECDHConvertKey ECKeyExportJob .run EcKeyPairGenJob .run HKDFJob .run Hash .digest .update HashJob .run Hmac
    .digest .init .update HmacJob .run KEMDecapsulateJob .run KEMEncapsulateJob .run KangarooTwelveJob .run
    KeyObjectHandle .checkEcKeyData .equals .export .exportECPrivateRaw .exportECPublicRaw .exportJwk
    .exportECPrivatePkcs8
    .getAsymmetricKeyType .getKeyType .getSymmetricKeySize .init .initECPrivateRaw .initECRaw .initEDRaw .initJwk
    .initPqcRaw .keyDetail .rawPrivateKey .rawPublicKey .rawSeed KmacJob .run Mac .final .update NamedKeyPairGenJob
    .run NidKeyPairGenJob .run PBKDF2Job .run RSACipherJob .run RSAKeyExportJob .run RandomBytesJob .run
    RandomPrimeJob .run RsaKeyPairGenJob .run ScryptJob .run SecretKeyGenJob .run SecureContext ._external .addCACert
    .addCRL .addRootCerts .close .enableTicketKeyCallback .getCertificate .getIssuer .getMaxProto .getMinProto
    .getTicketKeys .init .loadPKCS12 .setAllowPartialTrustChain .setCert .setCertificateCompression .setCipherSuites
    .setCiphers .setClientCertEngine .setDHParam .setECDHCurve .setEngineKey .setKey .setMaxProto .setMinProto
    .setOptions .setSessionIdContext .setSessionTimeout .setSigalgs .setTicketKeys
    .useOwnCA Sign .init .sign .update SignJob
    .run TurboShakeJob .run Verify .init .update .verify certExportChallenge certExportPublicKey certVerifySpkac
    createCryptoKeyClass createNativeKeyObjectClass createX509CertificateClass getBundledRootCertificates
    getCachedAliases getCachedMacAliases getCertificateCompressionAlgorithms getCipherInfo getCiphers
    getCryptoKeySlots getCurves getExtraCACertificates getFipsCrypto getFipsCryptoGeneration getHashes
    getKeyObjectSlots getMacs getOpenSSLSecLevelCrypto getPqcKeyTypes getRootCertificates getSSLCiphers
    getSystemCACertificates getUserRootCertificates internalVerifyIntegrity isCryptoKey isExtraRootCertsFileLoaded
    isKeyObject isX509Certificate oneShotDigest parsePKCS12 parseX509 privateDecrypt privateEncrypt publicDecrypt
    publicEncrypt resetRootCertStore secureBuffer secureHeapUsed setEngine setFipsCrypto setupFipsIndicatorChannel
    startLoadingCertificatesOffThread statelessDH testFipsCrypto timingSafeEqual
    getX509CertificateSnapshot isKeyAlgorithmAvailable parseX509Snapshot randomFillSync`,
  diagnostics_channel: `
    getOrCreateChannelIndex linkNativeChannel notifyChannelActive notifyChannelInactive subscribers`,
  fs: `
    CpDirJob .run FSReqCallback .cancel FileHandle ._externalStream .bytesRead .bytesWritten .close .closeSync .fd
    .isStreamBase .onread .readStart .readStop .releaseFD .shutdown .useUserBuffer .writeAsciiString .writeBuffer
    .writeLatin1String .writeUcs2String .writeUtf8String .writev ReadFileJob .run StatWatcher .start WriteFileJob .run
    access bigintStatFsValues bigintStatValues chmod chown close copyFile cpSyncCheckPaths cpSyncCopyDir
    cpSyncOverrideFile existsSync fchmod fchown fdatasync fstat fsync ftruncate futimes getFormatOfExtensionlessFile
    internalModuleReadJSON internalModuleStat lchown legacyMainResolve link lstat lutimes mkdir mkdtemp open
    openFileHandle read readBuffers readFileUtf8 readdir readdirRecursive readlink realpath rename rmSync rmdir stat
    statFsValues statValues statfs symlink unlink utimes writeBuffer writeBuffers writeFileUtf8 writeString mkstemp`,
  fs_dir: `
    DirHandle .close .read opendir opendirSync`,
  fs_event_wrap: `
    FSEvent .initialized .owner .start`,
  http2: `
    Http2Session .altsvc .consume .destroy .goaway .hasPendingData .localSettings .origin .ping .receive .refreshState
    .remoteSettings .request .setGracefulClose .setLocalWindowSize .setNextStreamID .settings .updateChunksSent
    Http2Stream ._externalStream .bytesRead .bytesWritten .consumeInbound .destroy .fd .id .info .isStreamBase .onread .priority
    .pushPromise .readStart .readStop .refreshState .respond .rstStream .shutdown .trailers .useUserBuffer
    .writeAsciiString .writeBuffer .writeLatin1String .writeUcs2String .writeUtf8String .writev constants
    nameForErrorCode nghttp2ErrorString optionsBuffer packSettings refreshDefaultSettings sessionState sessionStats
    setCallbackFunctions settingsBuffer streamState streamStats`,
  http_parser: `
    ConnectionsList .active .all .expired .idle HTTPParser .close .consume .duration .execute .finish .free
    .getCurrentBuffer .headersCompleted .initialize .pause .remove .resume .unconsume allMethods methods`,
  js_stream: `
    JSStream ._externalStream .bytesRead .bytesWritten .emitEOF .fd .finishShutdown .finishWrite .isStreamBase .onread
    .readBuffer .readStart .readStop .shutdown .useUserBuffer .writeAsciiString .writeBuffer .writeLatin1String
    .writeUcs2String .writeUtf8String .writev`,
  messaging: `
    DOMException .code .message .name JSTransferable MessageChannel MessagePort .close .hasRef .onmessage
    .onmessageerror .postMessage .ref .start .unref QuotaExceededError .quota .requested broadcastChannel
    checkMessagePort drainMessagePort exposeLazyDOMExceptionProperty moveMessagePortToContext receiveMessageOnPort
    setDeserializerCreateObjectFunction stopMessagePort structuredClone`,
  modules: `
    _http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _stream_duplex
    _stream_passthrough _stream_readable _stream_transform _stream_wrap _stream_writable _tls_common _tls_wrap assert
    assert/strict async_hooks buffer child_process cluster console constants crypto dgram diagnostics_channel dns
    dns/promises domain events fs fs/promises http http2 https inspector inspector/promises module net node:ffi
    node:sea node:sqlite node:test node:test/reporters os path path/posix path/win32 perf_hooks process punycode
    querystring readline readline/promises repl stream stream/consumers stream/promises stream/web string_decoder sys
    timers timers/promises tls trace_events tty url util util/types v8 vm wasi worker_threads zlib`,
  os: `
    getAvailableParallelism getCPUs getFreeMem getHomeDirectory getHostname getInterfaceAddresses getLoadAvg
    getOSInformation getPriority getTotalMem getUptime getUserInfo setPriority`,
  performance: `
    Histogram .diff .resetCount .snapshot
    .add .cliffsD .cohensD .countBigInt .exceedsBigInt .export .ksTest .linearBuckets .logBuckets
    .mannWhitneyTest .maxBigInt .meanCI .minBigInt .percentileBigInt .percentileCI .percentiles .percentilesAt
    .percentilesBigInt .qrde .recordCorrected .subtract .welchTest SlidingWindowHistogram .reset .snapshot constants
    createELDHistogram installGarbageCollectionTracking loopIdleTime markBootstrapComplete milestones notify now
    observerCounts removeGarbageCollectionTracking setupObservers uvMetricsBuffer uvMetricsInfo
    updateGarbageCollectionTracking uvMetricsBigIntBuffer`,
  pipe_wrap: `
    Pipe .bind .connect .fchmod .listen .open PipeConnectWrap constants`,
  process_methods: `
    _debugEnd _debugProcess _getActiveHandles _getActiveRequests _kill _rawDebug abort availableMemory causeSegfault
    chdir constrainedMemory cpuUsage cwd dlopen dlopenBinary execve getActiveResourcesInfo hrtime hrtimeBigInt
    hrtimeBuffer loadEnvFile memoryUsage patchProcessObject reallyExit resetStdioForTesting resourceUsage rss
    setEmitWarningSync threadCpuUsage umask uptime`,
  stream_pipe: `
    StreamPipe .isClosed .pendingWrites .start .unpipe`,
  stream_wrap: `
    ShutdownWrap WriteWrap streamBaseState`,
  tcp_wrap: `
    TCP .bind .bind6 .connect .connect6 .getTypeOfService .getpeername .getsockname .listen .open .owner .reset
    .setKeepAlive .setNoDelay .setTypeOfService TCPConnectWrap constants`,
  timers: `
    getLibuvNow immediateInfo scheduleTimer setupTimers timeoutInfo toggleImmediateRef toggleTimerRef`,
  tls_wrap: `
    TLSWrap ._externalStream .bytesRead .bytesWritten .certCbDone .clientHelloDone .destroySSL .enableALPNCb
    .enableCertCb .enableKeylogCallback .enablePskCallback .enableSessionCallbacks .enableTrace .endParser
    .exportKeyingMaterial .fd .getALPNNegotiatedProtocol .getCertificate .getCipher .getEphemeralKeyInfo .getFinished
    .getPeerCertificate .getPeerFinished .getPeerX509Certificate .getProtocol .getServername .getSession
    .getSharedSigalgs .getTLSTicket .getX509Certificate .hasPeerCertificate .isSessionReused .isStreamBase
    .loadSession .newSessionDone .onread .readStart .readStop .receive .renegotiate .requestOCSP .setALPNProtocols
    .setKeyCert .setMaxSendFragment .setOCSPResponse .setPskIdentityHint .setServername .setSession .setVerifyMode
    .shutdown .start .useUserBuffer .verifyError .writeAsciiString .writeBuffer .writeLatin1String .writeQueueSize
    .writeUcs2String .writeUtf8String .writesIssuedByPrevListenerDone .writev wrap
    hasOpenSSLErrorForTesting injectOpenSSLErrorForTesting`,
  tty_wrap: `
    TTY .getWindowSize .setRawMode isTTY`,
  udp_wrap: `
    SendWrap UDP .addMembership .addSourceSpecificMembership .bind .bind6 .bufferSize .connect .connect6 .disconnect
    .dropMembership .dropSourceSpecificMembership .fd .getSendQueueCount .getSendQueueSize .getpeername .getsockname
    .open .owner .recvStart .recvStop .send .send6 .setBroadcast .setMulticastInterface .setMulticastLoopback
    .setMulticastTTL .setTTL constants`,
  uv: `
    errname getErrorMap getErrorMessage`,
  zlib: `
    BrotliDecoder .close .init .params .reset .write .writeSync BrotliEncoder .close .init .params .reset .write
    .writeSync Zlib .jsref .close .init .params .reset .write .writeSync ZstdCompress .close .init .params .reset .write
    .writeSync ZstdDecompress .close .init .params .reset .write .writeSync crc32 crc32c`,
};
