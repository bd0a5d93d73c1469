const words = (text: string): readonly string[] => text.trim().split(/\s+/)

/**
 * Source: each service's API reference, "Common Error Types". `AccessDenied` and `Throttling` are
 * the codes in answers for the errors that the references call `AccessDeniedException` and
 * `ThrottlingException`. STS lists them with the short names.
 */
const COMMON = words(`
  AccessDenied InvalidAction InvalidClientTokenId InvalidQueryParameter MissingAction
  MissingAuthenticationToken RequestExpired Throttling ValidationError
`)

/** The error codes in the lab's answers. To add one, name the place where AWS documents it. */
const CODES: Readonly<Record<string, ReadonlySet<string>>> = {
  ec2: new Set([
    // EC2, API reference, "Error codes".
    ...words(`
      AttachmentLimitExceeded AuthFailure ConcurrentSnapshotLimitExceeded DependencyViolation
      DryRunOperation FilterLimitExceeded
      IdempotentParameterMismatch IncorrectInstanceState IncorrectModificationState IncorrectState
      InsufficientFreeAddressesInSubnet InsufficientInstanceCapacity InternalError
      InvalidAMIID.Malformed InvalidAMIID.NotFound InvalidAction InvalidAssociationID.NotFound
      InvalidAttachment.NotFound InvalidID InvalidIPAddress.InUse InvalidInstanceID.Malformed
      InvalidInstanceID.NotFound InvalidInstanceType InvalidNetworkAclEntry.NotFound
      InvalidNetworkAclID.NotFound InvalidNetworkInterfaceID.NotFound InvalidNextToken
      InvalidParameterCombination InvalidParameterValue InvalidRequest InvalidSnapshot.NotFound
      InvalidSubnetID.NotFound InvalidVolume.NotFound InvalidVolume.ZoneMismatch
      InvalidVpcID.NotFound InvalidZone.NotFound MalformedQueryString MissingAction MissingParameter
      NetworkAclEntryAlreadyExists NetworkAclEntryLimitExceeded NetworkAclLimitExceeded
      NoSuchVersion OperationNotPermitted RequestLimitExceeded SignatureDoesNotMatch
      TagLimitExceeded UnauthorizedOperation Unavailable UnknownParameter UnknownVolumeType
      UnsupportedOperation VolumeInUse
    `),
    // EBS user guide, "Modify volumes", and codes that clients such as the EBS CSI driver expect.
    ...words('VolumeModificationRateExceeded InvalidVolumeModification.NotFound'),
    // Not in AWS's documentation. The real EC2 returned it for user data that is not base64.
    'InvalidUserData.Malformed',
    // HTTP's own status 413; the connection ends with it.
    'RequestEntityTooLarge',
  ]),
  // Auto Scaling, API reference, the errors of each action.
  autoscaling: new Set([
    ...COMMON,
    ...words('InvalidNextToken ResourceContention ScalingActivityInProgress'),
  ]),
  sts: new Set(COMMON),
  // IAM, API reference, "GetRole" and "SimulatePrincipalPolicy".
  iam: new Set([...COMMON, 'NoSuchEntity']),
  // Amazon EKS, API reference, "Common Error Types" and the errors of each action.
  eks: new Set(
    words(`
      AccessDeniedException InvalidParameterException MissingAuthenticationTokenException
      ResourceNotFoundException ThrottlingException UnknownOperationException
      UnrecognizedClientException
    `),
  ),
  // AWS Fault Injection Service, API reference, the errors of each action and "Common Errors".
  fis: new Set(
    words(`
      AccessDeniedException ConflictException ResourceNotFoundException
      ServiceQuotaExceededException ThrottlingException ValidationException
    `),
  ),
  // ARC's zonal shift, API reference, the errors of each action.
  'arc-zonal-shift': new Set(
    words(`
      AccessDeniedException ConflictException ResourceNotFoundException ThrottlingException
      ValidationException
    `),
  ),
  // KMS, API reference, "Common Errors" and the errors of each action.
  kms: new Set(words('AccessDeniedException DryRunOperationException ValidationException')),
  // EventBridge Scheduler, API reference, "Common Errors" and the errors of each action.
  scheduler: new Set(
    words(`
      AccessDeniedException ConflictException ResourceNotFoundException ThrottlingException
      ValidationException
    `),
  ),
}

/** Whether AWS documents an error's code for a service. */
export const isDocumentedError = (service: string, code: string): boolean =>
  CODES[service]?.has(code) ?? false
