# A pod for 'holdfast node recover' on the volume of a surviving node: see docs/operate/recovery.md. Set the image and the claim, then:
#   kubectl scale statefulset log --replicas=0
#   kubectl apply -f recover-pod.yaml
#   kubectl exec recover -- /opt/holdfast/holdfast node recover /data
# Afterwards delete this pod and the volume claims of the lost nodes, and scale the StatefulSet back.
apiVersion: v1
kind: Pod
metadata: { name: recover }
spec:
  securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: recover
      image: "REGISTRY/holdfast:VERSION"
      command: [sleep, "86400"]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data-log-0 } }
