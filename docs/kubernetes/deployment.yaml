apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 3
  selector:
    matchLabels:
      app: orders
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: orders
    spec:
      # Otherwise a service named membership would set MEMBERSHIP_PORT
      enableServiceLinks: false
      # Longer than the pause before the end, and the graceful shutdown of the web server (30 s)
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: orders
          # mvn install, and then mvn spring-boot:build-image -pl sample-app
          image: sample-app:0.1.0-SNAPSHOT
          # An ordinary node: without the members that the sample adds for demonstration
          args: [ "--demo.members=0" ]
          env:
            - name: SPRING_CONFIG_ADDITIONAL_LOCATION
              value: file:/config/
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: MESH_KEY
              valueFrom:
                secretKeyRef:
                  name: mesh-key
                  key: key
          ports:
            - name: http
              containerPort: 8080
            - name: membership
              containerPort: 3301
              protocol: UDP
            # 3301 is also a TCP port, and lifelines use ephemeral ones; they need not be listed here
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 5
          lifecycle:
            preStop:
              # Wait until proxies send no more calls; needs Kubernetes 1.30
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            # No processor limit: a container that has used it up stands still, and others suspect it
            limits:
              # The image from build-image does not start with 512Mi
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ "ALL" ]
          volumeMounts:
            - name: config
              mountPath: /config
      volumes:
        - name: config
          configMap:
            name: orders
